package raw

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/http/intake"
	"printq/http/tcpserver"
	"printq/node"
)

var lossDetails = regexp.MustCompile(` \([^)]* print[^)]*\)|\. If a job.*`)

// wantRawAlarm checks the senders that an alarm names.
func wantRawAlarm(t *testing.T, when string, alarms []string, want string) {
	t.Helper()
	if _, got, _ := strings.Cut(lossDetails.ReplaceAllString(strings.Join(alarms, ""), ""), "check the jobs "); got != want {
		t.Errorf("%s: the alarm names %q, want %q", when, got, want)
	}
}

func TestRecordOutlastsTheMember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const ward, lab = "from ward for bands since 2000-01-01 00:00:00 UTC", "from lab for bands since 2000-01-01 00:00:00 UTC"
		path := filepath.Join(t.TempDir(), "record")
		restarted := func() *Record { synctest.Wait(); return OpenRecord(path, slog.New(slog.DiscardHandler)) }
		ctx, stop := context.WithCancel(t.Context())
		r := restarted()
		go r.Run(ctx)

		done := r.Track("ward", "bands")
		wantRawAlarm(t, "a job under way", r.Alarms(nil), "")
		wantRawAlarm(t, "killed during it", restarted().Alarms(nil), ward)
		done(nil)
		wantRawAlarm(t, "killed after it", restarted().Alarms(nil), "")

		r.Track("ward", "bands")(node.ErrNoQuorum)
		r.Track("lab", "bands")(node.ErrNoQuorum)
		r.Track("ward", "bands")(nil)
		refusals := map[string]Refusals{"bands": {Host: "lab", Time: time.Now()}}
		wantRawAlarm(t, "beside the alarm for the last refusal", r.Alarms(refusals), ward)
		stop()

		r = restarted()
		go r.Run(t.Context())
		time.Sleep(2 * tcpserver.AlarmTime)
		wantRawAlarm(t, "first read long after a restart", r.Alarms(nil), lab+", "+ward)
		wantRawAlarm(t, "restarted twice", restarted().Alarms(nil), lab+", "+ward)
		time.Sleep(tcpserver.AlarmTime + syncInterval)
		wantRawAlarm(t, "an hour later", r.Alarms(nil), "")
		wantRawAlarm(t, "restarted after that", restarted().Alarms(nil), "")
	})
}

func TestRecordIsBounded(t *testing.T) {
	r := OpenRecord(filepath.Join(t.TempDir(), "record"), slog.New(slog.DiscardHandler))
	for i := range 10 * maxSenders {
		r.Track(fmt.Sprintf("%039d", i), strings.Repeat("p", 127))(node.ErrNoQuorum)
	}
	if text := strings.Join(r.lines(fileLine), "\n"); len(text) > recordSize || !strings.Contains(text, otherSenders) {
		t.Errorf("%d bytes, which end with %q", len(text), text[len(text)-100:])
	}
}

func TestDamagedRecord(t *testing.T) {
	path := filepath.Join(t.TempDir(), "record")
	if err := os.WriteFile(path, []byte("\xff\x1b[2J\n\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	wantRawAlarm(t, "damaged", OpenRecord(path, slog.New(slog.DiscardHandler)).Alarms(nil), otherSenders)
}

func TestRecordMarksCanceledJobs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := OpenRecord(filepath.Join(t.TempDir(), "record"), slog.New(slog.DiscardHandler))
		r.Track("ward", "bands")(node.ErrWaitCanceled)
		wantRawAlarm(t, "canceled", r.Alarms(nil), "from ward for bands (canceled) since 2000-01-01 00:00:00 UTC")
	})
}

func TestRecordAfterAHang(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "record")
		restarted := func() *Record { synctest.Wait(); return OpenRecord(path, slog.New(slog.DiscardHandler)) }
		ctx, stop := context.WithCancel(t.Context())
		r := restarted()
		go r.Run(ctx)
		r.PortOpened()
		wantRawAlarm(t, "killed before any job", restarted().Alarms(nil), "")
		r.Track("ward", "bands")(nil)
		r.ResultIgnored("IPP")
		time.Sleep(150 * time.Second)
		wantRawAlarm(t, "running", r.Alarms(nil), "")
		wantRawAlarm(t, "killed", restarted().Alarms(nil), "from any sender since 2000-01-01 00:02:00 UTC, "+
			"from programs that send over IPP without reading the result since 2000-01-01 00:02:00 UTC")

		time.Sleep(recentTraffic)
		wantRawAlarm(t, "killed while idle", restarted().Alarms(nil), "")
		var log strings.Builder
		OpenRecord(path, slog.New(slog.NewTextHandler(&log, nil)))
		if want := `this member stopped" jobs="[from any sender since 2000-01-01 00:12:00 UTC]"`; !strings.Contains(log.String(), want) {
			t.Errorf("the log says %q, want %q", &log, want)
		}

		r.Track("ward", "bands")(nil)
		stop()
		wantRawAlarm(t, "stopped in order", restarted().Alarms(nil), "")
	})
}

func TestAlarmNamesTheKindOfJobs(t *testing.T) {
	for want, printers := range map[string][]string{
		"raw jobs":             {"bands"},
		"IPP or LPD jobs":      {"bands over IPP", "bands over LPD"},
		"IPP, LPD or raw jobs": {"bands", "bands over IPP"},
	} {
		r := OpenRecord(filepath.Join(t.TempDir(), "record"), slog.New(slog.DiscardHandler))
		for _, p := range printers {
			r.Track("ward", p)(node.ErrNoQuorum)
		}
		if got := strings.Join(r.Alarms(nil), ""); !strings.HasPrefix(got, want+" may not have been stored") {
			t.Errorf("the alarm is %q, want one about %s", got, want)
		}
	}
}

// lateFailure returns the error of a job that was sent a minute ago, and may still print.
func lateFailure(cause error) error {
	return &intake.Failure{Cause: cause, Sent: time.Now().Add(-time.Minute), MayPrint: true}
}

func TestAlarmCountsLostAndUncertainJobs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "record")
		restarted := func() *Record { synctest.Wait(); return OpenRecord(path, slog.New(slog.DiscardHandler)) }
		r := restarted()
		go r.Run(t.Context())
		t.Cleanup(synctest.Wait) // for its last write
		want := func(alarms []string, end string) {
			t.Helper()
			if got := strings.Join(alarms, ""); !strings.HasSuffix(got, end) {
				t.Errorf("the alarm is %q, want it to end with %q", got, end)
			}
		}
		const advice = "). If a job may still print, " + checkFirst

		r.Track("ward", "bands")(node.ErrNoQuorum)
		want(r.Alarms(nil), "(1 will not print; the latest was sent at 2000-01-01 00:00:00 UTC)")
		time.Sleep(time.Second)
		r.Track("ward", "bands")(node.ErrNoQuorum)
		r.Track("ward", "bands")(lateFailure(node.ErrFull))
		const counts = "since 1999-12-31 23:59:01 UTC (2 will not print; 1 may still print; the latest was sent at 2000-01-01 00:00:01 UTC"
		last := map[string]Refusals{"bands": {Count: 3, Host: "ward", Time: time.Now(), Cause: lateFailure(node.ErrFull)}}
		want(r.Alarms(last), counts+advice)
		want(restarted().Alarms(nil), counts+advice)
		r.Track("ward", "bands")
		want(restarted().Alarms(nil), counts+"; jobs that were arriving when this member stopped may be lost, or may still print"+advice)

		if got := RefusalAlarms(last, time.Now())[0]; strings.Contains(got, "refused") || !strings.HasSuffix(got, checkFirst) {
			t.Errorf("the alarm for a job that may print is %q", got)
		}
	})
}

type failureWithLaterJobs struct{ error }

func (failureWithLaterJobs) Is(target error) bool { return target == intake.ErrLaterJobs }

func TestAlarmAfterStopCoversWaitingAndLaterJobs(t *testing.T) {
	path, logger := filepath.Join(t.TempDir(), "record"), slog.New(slog.DiscardHandler)
	r, cause, sent := OpenRecord(path, logger), failureWithLaterJobs{node.ErrFull}, time.Unix(0, 0)
	r.Waiting("ward", "bands over IPP", sent)
	r.Waiting("ward", "bands over LPD", sent)()
	r.Track("lab", "bands")(cause)
	ctx, stop := context.WithCancel(t.Context())
	stop()
	r.Run(ctx)
	got := strings.Join(OpenRecord(path, logger).Alarms(nil), "")
	if !strings.Contains(got, laterJobsLost+"), from ward for bands over IPP since 1970") || strings.Contains(got, "over LPD") {
		t.Errorf("the alarm after a restart is %q", got)
	}
	last := map[string]Refusals{"bands": {Count: 1, Time: sent, Cause: cause}}
	if got := RefusalAlarms(last, sent)[0]; !strings.Contains(got, laterJobsLost) {
		t.Errorf("the alarm for the last refusal is %q", got)
	}
}

func TestRefusalAlarms(t *testing.T) {
	now := time.Date(2030, 1, 1, 3, 0, 0, 0, time.UTC)
	got := RefusalAlarms(map[string]Refusals{
		"labels": {Count: 3, Time: now.Add(-time.Minute), Host: "10.1.0.7", Cause: node.ErrNoQuorum},
		"old":    {Count: 1, Time: now.Add(-2 * time.Hour), Host: "10.1.0.7", Cause: node.ErrNoQuorum},
		"well":   {},
	}, now)
	want := "a raw job from 10.1.0.7 for labels was refused at 02:59:00 UTC (3 since the start), and its sender may not know: no quorum"
	if len(got) != 1 || got[0] != want {
		t.Errorf("%q", got)
	}
}
