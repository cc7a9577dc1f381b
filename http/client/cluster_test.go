package client_test

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"time"

	printqhttp "printq/http"
	"printq/http/access"
	"printq/http/client"
	"printq/http/nodetest"
	"printq/queue"
	"printq/queue/queuepb"
)

// A cluster is a server in this process, for the examples. Its printer labels prints each job at once, and jamming leaves it
// in doubt.
type cluster struct {
	*httptest.Server
	Servers, Token string
}

func startCluster() *cluster {
	n := nodetest.New("labels", "jamming")
	n.Start("labels")
	n.Start("jamming")
	s, err := printqhttp.New(printqhttp.Options{Node: n, Member: 1, Access: nodetest.Open(n), Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		panic(err)
	}
	token := access.NewToken()
	hash := token.Hash()
	n.Commit(&queuepb.Command{Body: &queuepb.Command_AddToken{AddToken: &queuepb.AddToken{Name: "shop", Sha256: hash[:], Roles: queue.Roles}}})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answer := httptest.NewRecorder() // the client gets it after the printer has done its part
		s.Handler().ServeHTTP(answer, r)
		name := strings.TrimSuffix(strings.TrimPrefix(r.URL.Path, "/v1/printers/"), "/jobs")
		if p, err := n.Printer(name); err == nil && p.Processing > 0 {
			n.End(name, map[string]*queuepb.Done{"labels": {Units: 1}, "jamming": {Stopped: true, Unclear: true, Failure: "media-jam"}}[name])
		}
		w.WriteHeader(answer.Code)
		answer.Body.WriteTo(w)
	}))
	return &cluster{server, server.URL, token.String()}
}

func connectToCluster() (c *client.Client, stop func()) {
	cluster := startCluster()
	c, err := client.New(cluster.Servers, time.Minute, client.WithToken(cluster.Token))
	if err != nil {
		panic(err)
	}
	return c, cluster.Close
}
