package connect

import "testing"

func TestBaseURL(t *testing.T) {
	for server, want := range map[string]string{
		"127.0.0.1": "http://127.0.0.1:8631", "localhost:1": "http://localhost:1", "[::1]:1": "http://[::1]:1",
		"print-1": "https://print-1:8631", "10.0.0.1:1": "https://10.0.0.1:1", "http://10.0.0.1": "http://10.0.0.1:8631",
		"https://127.0.0.1:1/": "https://127.0.0.1:1",
	} {
		if got, err := baseURL(server); got != want {
			t.Errorf("%s: %s, %v, want %s", server, got, err, want)
		}
	}
}

func TestDataDirectoryAsServer(t *testing.T) {
	for server, want := range map[string]bool{
		"/var/lib/printq": true, "data/1": true, "./1": true, "print-1": false, "10.0.0.1:8631": false, "https://print-1/": false,
	} {
		if isPath(server) != want {
			t.Errorf("%s: %v", server, !want)
		}
	}
}
