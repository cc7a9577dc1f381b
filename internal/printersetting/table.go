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
		Help: "the `URI` of the device; several make a pool", Example: "socket://10.0.0.7",
		More: "Instead of this list, a JSON request may have a single URI as device.",
	},
	{
		Name: "alias_of", Help: "the `PRINTER` whose devices it shares, instead of having its own", Example: "office",
		More: "You need the role admin for both printers.",
	},
	{
		Name: "info", Headers: "description printerinfo comment", Apart: true, Label: "info",
		Help: "the `TEXT` that print dialogs show", Example: "Color laser",
	},
	{
		Name: "location", Headers: "place printerlocation", Apart: true, Label: "location",
		Help: "the `PLACE` where it stands", Example: "Ward 4",
	},
	{
		Name: "defaults", Flag: "default", Headers: "defaultoptions options", Kind: Defaults, Label: "default option",
		Help: "print options for jobs that do not set them, each as `NAME=VALUE`", Example: "media=A4 landscape",
	},
	{
		Name: "offers", Flag: "offer", Kind: Offers, Label: "offer",
		Help: "options that the device has but does not report, each as `NAME=VALUE,...` with its default first", Example: "media=A4,A5",
	},
	{
		Name: "networks", Flag: "network", Headers: "allow allowednetworks", Kind: Networks, Apart: true, Label: "open to",
		Help: "each `NETWORK` whose clients may print without an access token", Example: "10.1.0.0/16",
	},
	{
		Name: "in_doubt", Kind: Keyword, Values: []string{"wait", "hold", "reprint", "skip"}, StoreDefault: true, Label: "in doubt",
		Help: "the `ACTION` if nobody knows whether a page came out",
		More: "With wait and hold, a person is asked; only with wait do other jobs wait for the answer. A printer keeps either if PUT names none.",
	},
	{
		Name: "pool", Kind: Keyword, Values: []string{"balanced", "ordered", "standby"}, Label: "pool",
		Help: "the `RULE` for choosing among several devices",
	},
	{
		Name: "ttl", Kind: Duration, Max: tenYears, Label: "ttl",
		Help: "the `TIME` after which a job that has not started is aborted", Default: "never", Example: "30s", More: "In responses, 0s means never.",
	},
	{
		Name: "keep", Kind: Duration, Max: tenYears, None: time.Nanosecond, Usual: queue.DefaultKeep, Label: "keep",
		Help: "the `TIME` for which documents are kept for reprints, or none", Default: "1h", Example: "30s", More: "In responses, 1ns means none.",
	},
	{
		Name: "retention", Kind: Duration, Max: tenYears, Usual: queue.DefaultRetain, AtLeast: "keep", Label: "retention",
		Help: "the `TIME` for which finished jobs are listed", Default: "24h, or keep if longer", Example: "30s",
		More: "A document is deleted with its job, even if keep is longer.",
	},
	{
		Name: "durability", Kind: Keyword, Values: []string{"majority", "zones", "all"}, Label: "durability",
		Help: "the `MEMBERS` that must have a job before it is accepted",
		More: "With zones, they are a majority and one in each zone. After 5 seconds, the response names those that are missing.",
	},
	{
		Name: "default", Headers: "defaultprinter isdefault", Kind: State, Apart: true, On: "default",
		Help: "yes makes it the printer of clients that name none",
	},
	{
		Name: "hold_for_release", Kind: Duration, Max: queue.MaxHoldForRelease, OmitZero: true, Label: "holds jobs",
		Help: "the `TIME` for which jobs wait for their owners to release them at a printer", Default: "no wait", Example: "8h",
		More: "After that, they are canceled. With this setting, a printer needs no device.",
	},
	{
		Name: "plain_networks", Flag: "plain-network", Kind: Networks, Apart: true,
		Help: "each `NETWORK`, of those that are allowed, whose clients may use IPP without TLS", Example: "10.1.0.0/16",
	},
	{Name: "paused", Kind: State, Apart: true, On: "pause", Off: "resume", Transient: true, Help: "yes pauses it, no resumes it; not exported"},
	{Name: "accepting", Kind: State, Apart: true, On: "accept", Off: "reject", Transient: true, Help: "no refuses new jobs, yes accepts them; not exported"},
})
