package member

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

	"printq/http/raw"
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

func TestRawRecordOutlastsTheMember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const ward, lab = "from ward for bands since 2000-01-01 00:00:00 UTC", "from lab for bands since 2000-01-01 00:00:00 UTC"
		path := filepath.Join(t.TempDir(), "record")
		restarted := func() *rawRecord { synctest.Wait(); return openRawRecord(path, slog.New(slog.DiscardHandler)) }
		ctx, stop := context.WithCancel(t.Context())
		r := restarted()
		go r.run(ctx)

		done := r.Track("ward", "bands")
		wantRawAlarm(t, "a job under way", r.alarms(nil), "")
		wantRawAlarm(t, "killed during it", restarted().alarms(nil), ward)
		done(nil)
		wantRawAlarm(t, "killed after it", restarted().alarms(nil), "")

		r.Track("ward", "bands")(node.ErrNoQuorum)
		r.Track("lab", "bands")(node.ErrNoQuorum)
		r.Track("ward", "bands")(nil)
		refusals := map[string]raw.Refusals{"bands": {Host: "lab", Time: time.Now()}}
		wantRawAlarm(t, "beside the alarm for the last refusal", r.alarms(refusals), ward)
		stop()

		r = restarted()
		go r.run(t.Context())
		time.Sleep(2 * rawAlarmTime)
		wantRawAlarm(t, "first read long after a restart", r.alarms(nil), lab+", "+ward)
		wantRawAlarm(t, "restarted twice", restarted().alarms(nil), lab+", "+ward)
		time.Sleep(rawAlarmTime + rawSyncInterval)
		wantRawAlarm(t, "an hour later", r.alarms(nil), "")
		wantRawAlarm(t, "restarted after that", restarted().alarms(nil), "")
	})
}

func TestRawRecordIsBounded(t *testing.T) {
	r := openRawRecord(filepath.Join(t.TempDir(), "record"), slog.New(slog.DiscardHandler))
	for i := range 10 * maxRawSenders {
		r.Track(fmt.Sprintf("%039d", i), strings.Repeat("p", 127))(node.ErrNoQuorum)
	}
	if text := strings.Join(r.lines(fileLine), "\n"); len(text) > rawRecordSize || !strings.Contains(text, otherSenders) {
		t.Errorf("%d bytes, which end with %q", len(text), text[len(text)-100:])
	}
}

func TestDamagedRawRecord(t *testing.T) {
	path := filepath.Join(t.TempDir(), "record")
	if err := os.WriteFile(path, []byte("\xff\x1b[2J\n\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	wantRawAlarm(t, "damaged", openRawRecord(path, slog.New(slog.DiscardHandler)).alarms(nil), otherSenders)
}

func TestRawRecordMarksCanceledJobs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := openRawRecord(filepath.Join(t.TempDir(), "record"), slog.New(slog.DiscardHandler))
		r.Track("ward", "bands")(node.ErrWaitCanceled)
		wantRawAlarm(t, "canceled", r.alarms(nil), "from ward for bands (canceled) since 2000-01-01 00:00:00 UTC")
	})
}

func TestRawRecordAfterAHang(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "record")
		restarted := func() *rawRecord { synctest.Wait(); return openRawRecord(path, slog.New(slog.DiscardHandler)) }
		ctx, stop := context.WithCancel(t.Context())
		r := restarted()
		go r.run(ctx)
		r.portOpened()
		wantRawAlarm(t, "killed before any job", restarted().alarms(nil), "")
		r.Track("ward", "bands")(nil)
		r.ResultIgnored("IPP")
		time.Sleep(150 * time.Second)
		wantRawAlarm(t, "running", r.alarms(nil), "")
		wantRawAlarm(t, "killed", restarted().alarms(nil), "from any sender since 2000-01-01 00:02:00 UTC, "+
			"from programs that send over IPP without reading the result since 2000-01-01 00:02:00 UTC")

		time.Sleep(recentTraffic)
		wantRawAlarm(t, "killed while idle", restarted().alarms(nil), "")
		var log strings.Builder
		openRawRecord(path, slog.New(slog.NewTextHandler(&log, nil)))
		if want := `this member stopped" jobs="[from any sender since 2000-01-01 00:12:00 UTC]"`; !strings.Contains(log.String(), want) {
			t.Errorf("the log says %q, want %q", &log, want)
		}

		r.Track("ward", "bands")(nil)
		stop()
		wantRawAlarm(t, "stopped in order", restarted().alarms(nil), "")
	})
}

func TestAlarmNamesTheKindOfJobs(t *testing.T) {
	for want, printers := range map[string][]string{
		"raw jobs":             {"bands"},
		"IPP or LPD jobs":      {"bands over IPP", "bands over LPD"},
		"IPP, LPD or raw jobs": {"bands", "bands over IPP"},
	} {
		r := openRawRecord(filepath.Join(t.TempDir(), "record"), slog.New(slog.DiscardHandler))
		for _, p := range printers {
			r.Track("ward", p)(node.ErrNoQuorum)
		}
		if got := strings.Join(r.alarms(nil), ""); !strings.HasPrefix(got, want+" may not have been stored") {
			t.Errorf("the alarm is %q, want one about %s", got, want)
		}
	}
}

// lateFailure returns the error of a job that was sent a minute ago, and may still print.
func lateFailure(cause error) error {
	return &raw.Failure{Cause: cause, Sent: time.Now().Add(-time.Minute), MayPrint: true}
}

func TestAlarmCountsLostAndUncertainJobs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "record")
		restarted := func() *rawRecord { synctest.Wait(); return openRawRecord(path, slog.New(slog.DiscardHandler)) }
		r := restarted()
		go r.run(t.Context())
		t.Cleanup(synctest.Wait) // for its last write
		want := func(alarms []string, end string) {
			t.Helper()
			if got := strings.Join(alarms, ""); !strings.HasSuffix(got, end) {
				t.Errorf("the alarm is %q, want it to end with %q", got, end)
			}
		}
		const advice = "). If a job may still print, " + checkFirst

		r.Track("ward", "bands")(node.ErrNoQuorum)
		want(r.alarms(nil), "(1 will not print; the latest was sent at 2000-01-01 00:00:00 UTC)")
		time.Sleep(time.Second)
		r.Track("ward", "bands")(node.ErrNoQuorum)
		r.Track("ward", "bands")(lateFailure(node.ErrFull))
		const counts = "since 1999-12-31 23:59:01 UTC (2 will not print; 1 may still print; the latest was sent at 2000-01-01 00:00:01 UTC"
		last := map[string]raw.Refusals{"bands": {Count: 3, Host: "ward", Time: time.Now(), Cause: lateFailure(node.ErrFull)}}
		want(r.alarms(last), counts+advice)
		want(restarted().alarms(nil), counts+advice)
		r.Track("ward", "bands")
		want(restarted().alarms(nil), counts+"; jobs that were arriving when this member stopped may be lost, or may still print"+advice)

		if got := rawAlarms(last, time.Now())[0]; strings.Contains(got, "refused") || !strings.HasSuffix(got, checkFirst) {
			t.Errorf("the alarm for a job that may print is %q", got)
		}
	})
}

type failureWithLaterJobs struct{ error }

func (failureWithLaterJobs) Is(target error) bool { return target == raw.ErrLaterJobs }

func TestAlarmAfterStopCoversWaitingAndLaterJobs(t *testing.T) {
	path, logger := filepath.Join(t.TempDir(), "record"), slog.New(slog.DiscardHandler)
	r, cause, sent := openRawRecord(path, logger), failureWithLaterJobs{node.ErrFull}, time.Unix(0, 0)
	r.Waiting("ward", "bands over IPP", sent)
	r.Waiting("ward", "bands over LPD", sent)()
	r.Track("lab", "bands")(cause)
	ctx, stop := context.WithCancel(t.Context())
	stop()
	r.run(ctx)
	got := strings.Join(openRawRecord(path, logger).alarms(nil), "")
	if !strings.Contains(got, laterJobsLost+"), from ward for bands over IPP since 1970") || strings.Contains(got, "over LPD") {
		t.Errorf("the alarm after a restart is %q", got)
	}
	last := map[string]raw.Refusals{"bands": {Count: 1, Time: sent, Cause: cause}}
	if got := rawAlarms(last, sent)[0]; !strings.Contains(got, laterJobsLost) {
		t.Errorf("the alarm for the last refusal is %q", got)
	}
}
