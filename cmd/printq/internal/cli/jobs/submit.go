package jobs

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
	"printq/internal/texts"
	"printq/printer/ticket"
)

// submitFlags are the flags of printq submit.
type submitFlags struct {
	printer, key, name, user, format string
	copies, priority                 int
	hold                             bool
	ttl                              time.Duration
	wait                             waitTime
	typed                            []string          // the values of --option
	options                          map[string]string // check parses them
	durability, account, until       string
}

func SubmitCmd(a *cli.App) *cobra.Command {
	var f submitFlags
	c := &cobra.Command{
		Use:        "submit FILE... -p PRINTER",
		Short:      "Print documents",
		SuggestFor: []string{"print", "lp", "lpr", "send"},
		Long: `Submit each FILE as a separate job, and list the new jobs. Use - to read from standard input.

When the command succeeds, the jobs are stored durably. Add --wait to wait until they finish.

To retry without creating a duplicate job, submit one file at a time with a --key of your choice,
and use the same key for the retry. If you gave no key and the outcome is unknown, the error message
shows the key to use.

If printq cannot apply a print option, it refuses the job or writes a warning to standard error.
Some problems are found only when the job starts. Use --wait to see those warnings, or printq render
to see them before you print.

Set print options with -O, as in -O media=Letter -O landscape. printq help options lists them.`,
		Example: `  printq submit report.pdf -p office
  printq submit label1.zpl label2.zpl -p labels --copies 2 --priority 90
  make-invoice | printq submit - -p office --name invoice-17 --key invoice-17 --wait=5m`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, files []string) error { return submit(c.Context(), a, f, files) },
	}
	p := c.Flags()
	p.StringVarP(&f.printer, "printer", "p", a.Getenv("PRINTQ_PRINTER"), "print on `PRINTER` (environment: PRINTQ_PRINTER)")
	p.IntVarP(&f.copies, "copies", "n", 1, "print `N` copies, collated unless -O collate=false")
	p.IntVar(&f.priority, "priority", 50, "priority `N`, from 1 to 100; higher prints first")
	p.StringArrayVarP(&f.typed, "option", "O", nil, "set a print option: `NAME=VALUE`; repeatable")
	p.BoolVar(&f.hold, "hold", false, "hold the job until you run printq job release")
	p.DurationVar(&f.ttl, "ttl", 0, "abort the job if it has not started after `TIME`, such as 2h (default the printer's setting)")
	p.Var(&f.wait, "wait", "wait for the job to finish, for at most `TIME` (as in --wait=5m), and report if it needs attention")
	p.Lookup("wait").NoOptDefVal = forever
	p.StringVar(&f.until, "until", "ended", "end --wait at `EVENT`: ended, or attention to also stop waiting when the job is held or needs a person")
	p.StringVar(&f.durability, "durability", "", "wait for `MEMBERS` to store the job: majority, zones or all; after 5 seconds, a majority is enough (default the printer's setting)")
	p.StringVar(&f.name, "name", "", "name the job `NAME` (default the name of the file)")
	p.StringVar(&f.user, "user", a.Getenv("USER"), "print on behalf of `USER`")
	p.StringVar(&f.account, "account", "", "charge the job to `ACCOUNT` in usage reports; short for -O job-account-id=ACCOUNT")
	p.StringVar(&f.format, "format", "", "media `TYPE` of the document, such as application/pdf (default detected)")
	p.StringVar(&f.key, "key", "", "idempotency `KEY`: repeating the command with the same key creates no duplicate job (default random)")
	return c
}

func (f *submitFlags) check(files []string) error {
	stdin := 0
	for _, file := range files {
		if file == "-" {
			stdin++
		}
		if _, notTime := texts.Duration(file); notTime == nil && f.wait != 0 && !exists(file) {
			return cli.Usage("there is no file %s: to limit the wait, write --wait=%[1]s", file)
		}
	}
	switch {
	case f.printer == "":
		return cli.Usage("no printer given: use -p PRINTER; printq printers lists them")
	case f.key != "" && len(files) > 1:
		return cli.Usage("--key needs exactly one file: submit the files one by one, or leave --key out")
	case stdin > 1:
		return cli.Usage("- is given twice, but standard input can be read only once")
	case f.copies < 1:
		return cli.Usage("--copies must be at least 1, got %d", f.copies)
	case f.priority < 1 || f.priority > 100:
		return cli.Usage("--priority must be 1 to 100, got %d", f.priority)
	case f.ttl < 0 || f.wait < 0:
		return cli.Usage("--ttl and --wait must not be negative")
	case f.until != "ended" && f.until != "attention":
		return cli.Usage("--until must be ended or attention, got %q", f.until)
	case f.until == "attention" && f.wait == 0:
		return cli.Usage("--until needs --wait")
	}
	options, err := cli.ParseOptions(f.typed)
	f.options = options
	if err != nil || f.account == "" {
		return err
	}
	if err := options.Set(ticket.Account, f.account); err != nil {
		return cli.Usage("--account: %v", err)
	}
	return nil
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

// ticket returns what the flags ask for a file. A default is left out, so that the printer's own applies.
func (f *submitFlags) ticket(file string) client.Ticket {
	t := client.Ticket{
		Key: f.key, Name: f.name, User: f.user, Format: f.format, Hold: f.hold, TTL: f.ttl, Durability: f.durability, Options: f.options,
	}
	if t.Name == "" && file != "-" {
		t.Name = filepath.Base(file)
	}
	if f.copies != 1 {
		t.Copies = f.copies
	}
	if f.priority != 50 {
		t.Priority = f.priority
	}
	return t
}

// submit sends the files one by one. It prints the jobs that were accepted, even if others fail.
func submit(ctx context.Context, a *cli.App, f submitFlags, files []string) error {
	if err := f.check(files); err != nil {
		return err
	}
	c, err := a.Client()
	if err != nil {
		return err
	}
	var jobs []api.Job
	var failed []error
	for _, file := range files {
		job, err := submitFile(ctx, a, c, f, file)
		if job != nil {
			jobs = append(jobs, *job)
		}
		if err != nil {
			failed = append(failed, fmt.Errorf("%s: %w", file, err))
		}
		if ctx.Err() != nil {
			break
		}
	}
	if len(jobs) > 0 {
		if err := printJobs(a, jobs...); err != nil {
			return err
		}
	}
	return reportAll(a, failed)
}

// reportAll prints each error on a line of its own. The first one decides the exit code.
func reportAll(a *cli.App, failed []error) error {
	if len(failed) < 2 {
		return errors.Join(failed...)
	}
	for _, err := range failed {
		fmt.Fprintln(a.Stderr, "printq: "+cli.Printable(cli.OneLine(err)))
	}
	return &cli.SilentError{Err: failed[0]}
}

func submitFile(ctx context.Context, a *cli.App, c *client.Client, f submitFlags, file string) (*api.Job, error) {
	doc, err := openDocument(a, file)
	if err != nil {
		return nil, err
	}
	defer doc.close()
	bar := a.NewBar("sending "+filepath.Base(file), doc.size)
	job, err := c.Submit(ctx, f.printer, io.NewSectionReader(shownDocument{doc.file, bar}, 0, doc.size), f.ticket(file))
	bar.Done()
	if err != nil {
		return nil, err
	}
	a.Hint("job %d is accepted", job.ID)
	a.Warn(fmt.Sprint("job ", job.ID), job.Warnings)
	for _, id := range job.MissingMembers {
		fmt.Fprintf(a.Stderr, "printq: job %d is accepted, but member %d does not have it yet: see printq status\n", job.ID, id)
	}
	if f.wait == 0 {
		return job, nil
	}
	return await(ctx, a, c, job, time.Duration(f.wait), f.until == "attention")
}
