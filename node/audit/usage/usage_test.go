package usage

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/node/audit"
	"printq/queue"
)

func at(text string) time.Time {
	t, err := time.Parse(time.RFC3339, text)
	if err != nil {
		panic(err)
	}
	return t
}

func TestGroupKeepsEveryField(t *testing.T) {
	var want Record
	for i, v := 0, reflect.ValueOf(&want).Elem(); i < v.NumField(); i++ {
		switch f := v.Field(i); f.Kind() {
		case reflect.String:
			f.SetString(strings.Repeat("ë", 10*i))
		case reflect.Uint64:
			f.SetUint(1<<63 + uint64(i))
		default:
			f.Set(reflect.ValueOf(at("2026-11-01T01:02:03.000004Z").AddDate(0, 0, i)))
		}
	}
	group := Group(want.appendTo(nil))
	if got, err := (group + Group(new(Record).appendTo(nil))).AppendRecords(nil); err != nil || !slices.Equal(got, []Record{want, {}}) {
		t.Errorf("%+v, %v", got, err)
	}
	for n := 1; n < len(group); n++ {
		if _, err := group[:n].AppendRecords(nil); err == nil {
			t.Fatalf("the first %d of %d bytes were accepted", n, len(group))
		}
	}
}

func FuzzGroup(f *testing.F) {
	f.Add(string((&Record{Seq: 1, Time: at("2026-11-01T00:00:00Z"), Printer: "p"}).appendTo(nil)))
	f.Fuzz(func(t *testing.T, group string) {
		records, _ := Group(group).AppendRecords(nil)
		for _, r := range records {
			if again, err := Group(r.appendTo(nil)).AppendRecords(nil); err != nil || again[0].Seq != r.Seq || again[0].Format != r.Format {
				t.Fatalf("%+v became %+v, %v", r, again, err)
			}
		}
	})
}

// Pack ignores what it cannot read, so this test has to notice when the queue writes something else.
func TestRecordHasWhatTheQueueWrites(t *testing.T) {
	files, _ := filepath.Glob("../../../queue/testdata/golden-*.ndjson")
	found := 0
	for _, name := range files {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for line := range bytes.Lines(text) {
			if string(typeOf(line)) != "usage" {
				continue
			}
			var l struct {
				Record
				Index, Term, Type, Hash any
			}
			d := json.NewDecoder(bytes.NewReader(line))
			d.DisallowUnknownFields()
			if err := d.Decode(&l); err != nil {
				t.Errorf("%s: %v", line, err)
			}
			found++
		}
	}
	if found == 0 {
		t.Error("the golden files have no line of type usage")
	}
}

func TestCoverage(t *testing.T) {
	day := func(n int) time.Time { return time.Date(2026, 11, n, 0, 0, 0, 0, time.UTC) }
	mark := func(n int, fields string) queue.Line {
		return queue.Line{Seq: uint64(n), JSON: fmt.Appendf(nil, `{"time":%q,%s}`, day(n).Format(time.RFC3339), fields)}
	}
	version := func(n, v int) queue.Line { return mark(n, fmt.Sprintf(`"type":"version","version":%d`, v)) }
	restored := mark(12, `"type":"restored","as_of":"2026-11-10T00:00:00Z"`)
	restore, upgrade := Gap{Restore, day(10), day(12)}, Gap{Reason: Upgrade, Until: day(5)}
	trimmed := func(n int) Gap { return Gap{Reason: Trimmed, Until: day(n).Add(time.Microsecond)} }
	for name, c := range map[string]struct {
		Kept
		want Coverage
	}{
		"a young cluster":           {Kept{Version: 10, First: 3}, nil},
		"an old version":            {Kept{Version: 9, Marks: []queue.Line{restored}}, Coverage{{Reason: Upgrade}}},
		"upgraded":                  {Kept{10, []queue.Line{version(2, 9), version(5, 10)}, day(1), 6}, Coverage{upgrade}},
		"past the first version":    {Kept{12, []queue.Line{version(5, 11), version(7, 12)}, time.Time{}, 9}, Coverage{upgrade}},
		"upgraded while it counted": {Kept{11, []queue.Line{version(5, 11)}, time.Time{}, 4}, nil},
		"restored, then upgraded":   {Kept{10, []queue.Line{restored, version(13, 10)}, time.Time{}, 0}, Coverage{{Reason: Upgrade, Until: day(13)}}},
		"upgraded, then restored":   {Kept{10, []queue.Line{version(5, 10), restored}, time.Time{}, 6}, Coverage{upgrade, restore}},
		"trimmed past the upgrade":  {Kept{10, []queue.Line{version(5, 10), restored}, day(6), 7}, Coverage{trimmed(6), restore}},
		"trimmed past the restore":  {Kept{10, []queue.Line{restored}, day(13), 14}, Coverage{trimmed(13)}},
	} {
		if got := NewCoverage(c.Kept); !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
	for days, want := range map[[2]int]Coverage{{1, 30}: {upgrade, restore}, {4, 6}: {upgrade}, {5, 10}: nil, {11, 13}: {restore}, {12, 30}: nil} {
		if got := (Coverage{upgrade, restore}).Within(day(days[0]), day(days[1])); !slices.Equal(got, want) {
			t.Errorf("days %v: %v, want %v", days, got, want)
		}
	}
}

var november = Query{Since: at("2026-11-01T00:00:00Z"), Until: at("2026-12-01T00:00:00Z"), Zone: time.UTC}

func reportOf(q Query, records ...Record) *Report {
	p := NewReport(q)
	for _, r := range records {
		if r.Time.IsZero() {
			r.Time = q.Since
		}
		p.Add(&r)
	}
	return p
}

func TestAmounts(t *testing.T) {
	got := reportOf(november,
		Record{Job: 1, Sides: 2, Sheets: 1, Count: Confirmed, Doubts: 1, Of: 7},
		Record{Job: 1, Sides: 3, Sheets: 2, Count: Sent, Of: 7, State: "completed"},
		Record{Job: 2, Labels: 50, Count: Confirmed, State: "completed"},
		Record{Job: 3, Count: Unknown},
		Record{Job: 3, Count: Unknown, State: "aborted"},
		Record{Job: 4, State: "canceled"},
	).Total
	if want := (Amounts{Jobs: 4, Sides: 5, Labels: 50, Sheets: 3, Confirmed: 52, Sent: 3, Unknown: 1, Reprints: 1, Doubts: 1}); got != want {
		t.Errorf("%+v, want %+v", got, want)
	}
}

func TestRowsAndFilters(t *testing.T) {
	records := []Record{
		{Sides: 1, Printer: "ward4-a", Location: "Ward 4", Owner: "person:z", OwnerName: "Zoë Abe", Login: "zoe", Account: "finance"},
		{Sides: 2, Printer: "duplex", At: "ward4-a", Location: "Ward 4", Owner: "person:z", OwnerName: "Zoë Ito", Login: "zoe"},
		{Sides: 4, Printer: "ward4-b", At: "ward14", Location: "Ward 14", Site: "north", User: "zoe"},
		{Sides: 8, Printer: "lab", User: "person:z"},
		{Sides: 16, Printer: "lab", Owner: "app", User: "zoe", Account: "finance"},
		{Sides: 32, Printer: "lab"},
	}
	for q, want := range map[Query]string{
		{By: "printer"}:                                   "lab=56 ward14=4 ward4-a=3",
		{By: "location"}:                                  "=56 Ward 14=4 Ward 4=3",
		{By: "site"}:                                      "=59 north=4",
		{By: "printer", Site: "North"}:                    "ward14=4",
		{By: "account"}:                                   "=46 finance=17",
		{By: "user"}:                                      "=32 app=16 claimed:person:z=8 claimed:zoe=4 person:z=3",
		{By: "printer", Printer: "ward4-*"}:               "ward4-a=3",
		{By: "printer", Printer: "ward4-b"}:               "",
		{By: "printer", Printer: "duplex", IsAlias: true}: "ward4-a=2",
		{By: "printer", Location: "ward 4"}:               "ward4-a=3",
		{By: "user", Account: "Finance"}:                  "app=16 person:z=1",
		{By: "user", User: "ZOE"}:                         "claimed:zoe=4 person:z=3",
		{By: "user", User: "zoë ito"}:                     "person:z=2",
		{By: "user", User: "claimed:zoe"}:                 "claimed:zoe=4",
		{By: "user", User: "person:z"}:                    "person:z=3",
		{By: "user", User: "claimed:person:z"}:            "claimed:person:z=8",
	} {
		q.Since, q.Until, q.Zone = november.Since, november.Until, time.UTC
		var got []string
		for _, row := range reportOf(q, records...).Rows() {
			got = append(got, fmt.Sprintf("%s=%d", row.Key, row.Sides))
			if row.Key == "person:z" && q.Account == "" && (row.Name != "Zoë Ito" || row.Login != "zoe") || row.Unverified != strings.HasPrefix(row.Key, "claimed:") {
				t.Errorf("%+v: %+v", q, row)
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%+v: %q, want %s", q, got, want)
		}
	}
}

func TestSpellingsShareARow(t *testing.T) {
	var records []Record
	for i, name := range []string{"Finanz Süd", "FINANZ SÜD", "Finanz Sud", "ΟΔΟΣ", "οδος", "", "(none)"} {
		records = append(records, Record{Sides: 1 << i, Account: name, Location: name, User: name})
	}
	for by, none := range map[string]string{"account": `"(none)"`, "location": `"(none)"`, "user": "(none)"} {
		q := november
		q.By = by
		var got []string
		for _, row := range reportOf(q, records...).Rows() {
			got = append(got, fmt.Sprintf("%s=%d", row.Name, row.Sides))
		}
		if want := []string{none + "=64", "=32", "ΟΔΟΣ=24", "Finanz Sud=4", "Finanz Süd=3"}; !slices.Equal(got, want) {
			t.Errorf("by %s: %q, want %q", by, got, want)
		}
	}
}

func TestDaysFollowTheZone(t *testing.T) {
	for _, c := range []struct{ zone, since, until, want string }{
		{"Europe/Berlin", "2026-03-28", "2026-03-31", "2026-03-28=96 2026-03-29=92 2026-03-30=96"},
		{"America/New_York", "2026-11-01", "2026-11-03", "2026-11-01=100 2026-11-02=96"},
		{"America/Santiago", "2026-09-05", "2026-09-07", "2026-09-05=96 2026-09-06=92"}, // it skips midnight
		{"Asia/Kathmandu", "2026-11-01 23:00", "2026-11-02 00:30", "2026-11-01=4 2026-11-02=2"},
	} {
		zone, _ := audit.Zone(c.zone)
		p, err := audit.ParsePeriod(c.since, c.until, time.Now().In(zone))
		if err != nil {
			t.Fatal(err)
		}
		report := NewReport(Query{Since: p.Since, Until: p.Until, Zone: zone, By: "day"})
		for when := p.Since; when.Before(p.Until); when = when.Add(15 * time.Minute) {
			report.Add(&Record{Time: when.UTC(), Sides: 1})
		}
		var got []string
		for _, row := range report.Rows() {
			got = append(got, fmt.Sprintf("%s=%d", row.Key, row.Sides))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: %v, want %s", c.zone, got, c.want)
		}
	}
}

func TestRowsAreBounded(t *testing.T) {
	q := november
	q.By = "user"
	for width, most := range map[int]int{1: maxRows, 1000: maxRowText/2000 + 1} {
		p, n := NewReport(q), most+10
		for i := range n {
			p.Add(&Record{Time: q.Since, User: fmt.Sprintf("%0*d", width, i), Sides: 1})
		}
		if rows := len(p.Rows()); rows > most || rows < most/2 || p.Other.Sides != uint64(n-rows) || p.Total.Sides != uint64(n) {
			t.Errorf("%d names of %d bytes: %d rows, %d others, %d in all", n, width, rows, p.Other.Sides, p.Total.Sides)
		}
	}
}

func TestGroupKeepsBothKeys(t *testing.T) {
	for _, r := range []Record{{State: "completed", Count: "sent", Key: "a b", OfKey: "order 1042"}, {State: "canceled", OfKey: "order 1042"}} {
		if again, err := Group(r.appendTo(nil)).AppendRecords(nil); err != nil || again[0] != r {
			t.Errorf("%+v became %+v, %v", r, again, err)
		}
	}
}
