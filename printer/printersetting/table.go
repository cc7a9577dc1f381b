package printersetting

import (
	"time"

	"printq/queue"
)

const tenYears = 10 * 365 * 24 * time.Hour

// Table has all settings, in the order of the columns of an export. New rows go last, for programs that read by position.
var Table = complete([]*Setting{
	{
		Name: "devices", Column: "device", Flag: "device", Headers: "uri uris url deviceuri deviceuris", Kind: Devices,
		Help: "the device `URI`; several devices form a pool", Example: "socket://10.0.0.7",
		More: "Instead of this list, a JSON request may have a single URI as device.",
	},
	{
		Name: "alias_of", Help: "the `PRINTER` whose devices this alias uses", Example: "office",
		More: "An alias has no devices of its own. You need the role admin for both printers.",
	},
	{
		Name: "info", Headers: "description printerinfo comment", Apart: true, Label: "info",
		Help: "the description `TEXT` that print dialogs show", Example: "Color laser",
	},
	{
		Name: "location", Headers: "place printerlocation", Apart: true, Label: "location",
		Help: "the `PLACE` where the printer is located", Example: "Ward 4",
	},
	{
		Name: "defaults", Flag: "default", Headers: "defaultoptions options", Kind: Defaults, Label: "default option",
		Help: "the default print `OPTIONS` for jobs", Example: "media=A4 landscape",
		More: "In JSON, this is an object with the value of each option.",
	},
	{
		Name: "offers", Flag: "offer", Kind: Offers, Label: "offer",
		Help: "the `CHOICES` that the device supports but does not report, with the default first", Example: "media=A4,A5",
		More: "In JSON, this is an object with the values of each option, separated by commas.",
	},
	{
		Name: "networks", Flag: "network", Headers: "allow allowednetworks", Kind: Networks, Apart: true, Label: "open to",
		Help: "the `NETWORKS` whose clients may print without an access token", Example: "10.1.0.0/16",
	},
	{
		Name: "in_doubt", Kind: Keyword, Values: []string{"wait", "hold", "reprint", "skip"}, StoreDefault: true, Label: "if in doubt",
		Help: "the `ACTION` to take when it is unknown whether a page printed",
		More: "With wait and hold, a person is asked; only with wait do other jobs wait for the answer. If printer set or PUT leaves this out, a printer that has wait or hold keeps it.",
	},
	{
		Name: "pool", Kind: Keyword, Values: []string{"balanced", "ordered", "standby"}, Label: "pool",
		Help: "the `RULE` for choosing a device in a pool",
	},
	{
		Name: "ttl", Kind: Duration, Max: tenYears, Label: "ttl",
		Help: "the `TIME` after which a job that has not started is aborted", Default: "0: never", Example: "30s",
	},
	{
		Name: "keep", Kind: Duration, Max: tenYears, None: time.Nanosecond, Usual: queue.DefaultKeep, Label: "keep",
		Help: "the `TIME` for which documents are kept for reprints, or none", Default: "1h", Example: "30s", More: "In responses, 1ns means none.",
	},
	{
		Name: "retention", Kind: Duration, Max: tenYears, Usual: queue.DefaultRetain, AtLeast: "keep", Label: "retention",
		Help: "the `TIME` after which finished jobs are deleted, with their documents", Default: "24h, or keep if longer", Example: "30s",
		More: "This also applies if keep is longer.",
	},
	{
		Name: "durability", Kind: Keyword, Values: []string{"majority", "zones", "all"}, Label: "durability",
		Help: "the `MEMBERS` that should store a job before the job is acknowledged",
		More: "zones means a majority and one member in each zone. After 5 seconds, a majority is enough, and the response names the missing members.",
	},
	{
		Name: "default", Headers: "defaultprinter isdefault", Kind: State, Apart: true, On: "default",
		Help: "yes makes this the default printer",
	},
	{
		Name: "hold_for_release", Kind: Duration, Max: queue.MaxHoldForRelease, OmitZero: true, Label: "holds jobs",
		Help: "the `TIME` limit for secure release: jobs are canceled unless their owner releases them at a printer by then", Example: "8h",
		Default: "0: jobs print at once",
		More:    "With this setting, a printer needs no device. An operator releases jobs that have no owner. If printer set or PUT leaves this out, the printer keeps it; 0 turns it off.",
	},
	{
		Name: "plain_networks", Flag: "plain-network", Kind: Networks, Apart: true,
		Help: "the `NETWORKS` whose clients may use IPP without TLS", Example: "10.1.0.0/16",
		More: "Each must also be in networks.",
	},
	{
		Name: "enforce", Kind: Keyword, Values: []string{"none", "offers"}, OmitZero: true, Label: "enforces",
		Help: "the `LIMITS` to enforce on jobs from every protocol",
		More: "With offers, a job can have only the offered values of each offered option. An alias with none has the limits of its printer.",
	},
	{
		Name: "max_copies", Kind: Number, Most: queue.MaxCopies, OmitZero: true, Label: "max copies",
		Help: "the maximum `NUMBER` of copies per job", Default: "0: no limit", Example: "20",
		More: "An alias with 0 has the limit of its printer.",
	},
	{Name: "paused", Kind: State, Apart: true, On: "pause", Off: "resume", Transient: true, Help: "yes pauses the printer, no resumes it; not exported"},
	{Name: "accepting", Kind: State, Apart: true, On: "accept", Off: "reject", Transient: true, Help: "no refuses new jobs, yes accepts them; not exported"},
	{
		Name: "reprint_by", Kind: Keyword, Values: []string{"owners", "operators"}, OmitZero: true, Label: "reprint by",
		Help: "the `PEOPLE` who may reprint a job, besides administrators",
		More: "With operators, the printer's operators may also reprint its jobs, but only on this printer. An alias has its own setting.",
	},
})
