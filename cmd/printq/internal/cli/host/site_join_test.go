package host

import "testing"

func TestRunCommand(t *testing.T) {
	f := new(siteFlags)
	f.Dir, f.Proxy, f.Reach.Nets = "my site", "http://ann:s3@cret@proxy:3128", []string{"10.0.0.0/8", "::1"}
	const want = "printq site run --data 'my site' --proxy http://USER:PASSWORD@proxy:3128 --device-net 10.0.0.0/8 --device-net ::1"
	if got := f.runCommand(); got != want {
		t.Errorf("got %s", got)
	}
}
