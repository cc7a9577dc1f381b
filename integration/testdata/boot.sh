#!/bin/sh
# Boots a throwaway host: boot.sh DIR CGROUP NAME RELEASE INIT...
#
# It must be process 1 of new pid, mount, uts and ipc namespaces, on a network of its own. The host gets this machine's /usr,
# /etc and /var as overlays whose changes stay in memory, the files of RELEASE in /release, and no other file of this machine.
set -eu
[ $$ = 1 ] || { echo "not in a new pid namespace" >&2; exit 1; }
dir=$1 cgroup=$2 name=$3 release=$4
shift 4

mount --make-rprivate /
mount -t tmpfs -o size=8g,mode=755 host "$dir"
cd "$dir"
mkdir proc sys dev run root srv home release .old
mkdir -m 1777 tmp
for top in usr etc var; do
	mkdir -p $top .overlay/$top .overlay/$top.work
	mount -t overlay -o lowerdir=/$top,upperdir=.overlay/$top,workdir=.overlay/$top.work overlay $top
done
for link in /bin /sbin /lib /lib64; do
	[ ! -e $link ] || ln -s usr$link .$link
done
mount --bind -o ro "$release" release

# The kernel's settings are shared with this machine, so the host may only read them. It gets no real device.
mount -t proc proc proc
mount --bind -o ro proc/sys proc/sys
mount -t sysfs -o ro sysfs sys
mount -t tmpfs -o mode=755 dev dev
for device in null zero full random urandom tty; do
	cp -a /dev/$device dev/
done
mkdir dev/pts
mount -t devpts -o newinstance,ptmxmode=666,mode=620,gid=5 devpts dev/pts
ln -s pts/ptmx dev/ptmx

echo 0 >"$cgroup/cgroup.procs"
pivot_root . .old
umount -l /.old
cd /

# From here on, paths are the host's own. Make it a fresh one: no services but the journal, no package sources, and nothing
# of a container image or of an installed printq.
find /usr/lib/systemd/system -mindepth 1 -maxdepth 1 ! -name '*.target' ! -name 'systemd-journald.s*' -exec rm -rf {} +
rm -rf /etc/systemd/system/* /usr/lib/systemd/system-generators /etc/systemd/system-generators /usr/local/lib/systemd \
	/etc/apt/sources.list /etc/apt/sources.list.d/* /etc/apt/apt.conf.d/* /var/lib/apt/lists/* /etc/dpkg/dpkg.cfg.d/* /var/lib/man-db/auto-update \
	/usr/sbin/policy-rc.d /var/log/journal /etc/machine-id /var/lib/dbus/machine-id /etc/resolv.conf \
	/usr/local/bin/printq /etc/printq /var/lib/printq*
systemd-id128 new >/etc/machine-id
echo "$name" >/etc/hostname
echo "127.0.0.1 localhost $name" >/etc/hosts

# shellcheck disable=SC2016
exec env -i container=printq-test PATH=/usr/sbin:/usr/bin unshare --cgroup sh -ec '
	mount -t cgroup2 cgroup2 /sys/fs/cgroup
	touch /booted
	exec setpriv --bounding-set -sys_module,-sys_time,-sys_boot,-sys_rawio,-syslog,-audit_control,-audit_read,-wake_alarm "$@"' sh "$@"
