package client_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"printq/http/api"
	"printq/http/client"
)

const label = "^XA^FO50,50^A0N,40^FDOrder 1042^FS^XZ"

// Print a label, and wait until it is out.
func Example() {
	cluster := startCluster()
	defer cluster.Close()
	ctx := context.Background()

	c, err := client.New(cluster.Servers, 30*time.Second, client.WithToken(cluster.Token))
	if err != nil {
		panic(err)
	}
	job, err := c.Submit(ctx, "labels", strings.NewReader(label), client.Ticket{Key: "order-1042"})
	if err != nil {
		panic(err)
	}
	job, err = c.Wait(ctx, job.ID)
	if err != nil {
		panic(err)
	}
	fmt.Println("job", job.ID, "is", job.State)
	// Output: job 1 is completed
}

// A key makes one job, and stands for one document.
func ExampleClient_Submit() {
	c, stop := connectToCluster()
	defer stop()
	ctx, ticket := context.Background(), client.Ticket{Key: "order-1042", Name: "Order 1042"}

	for range 2 {
		job, err := c.Submit(ctx, "labels", strings.NewReader(label), ticket)
		if err != nil {
			panic(err)
		}
		fmt.Println("job", job.ID)
	}
	_, err := c.Submit(ctx, "labels", strings.NewReader("another label"), ticket)
	fmt.Println(errors.Is(err, client.ErrKeyReused))
	// Output:
	// job 1
	// job 1
	// true
}

// After a crash, a program can ask what has become of its documents.
func ExampleClient_JobByKey() {
	c, stop := connectToCluster()
	defer stop()
	ctx := context.Background()
	if _, err := c.Submit(ctx, "labels", strings.NewReader(label), client.Ticket{Key: "order-1042"}); err != nil {
		panic(err)
	}

	for _, key := range []string{"order-1042", "order-1043"} {
		switch job, err := c.JobByKey(ctx, key); {
		case errors.Is(err, client.ErrNotFound):
			fmt.Println(key, "has no job")
		case err != nil:
			panic(err)
		default:
			fmt.Println(key, "is", job.State)
		}
	}
	// Output:
	// order-1042 is completed
	// order-1043 has no job
}

// The printer jams, and nobody knows whether the label came out.
func ExampleClient_Resolve() {
	c, stop := connectToCluster()
	defer stop()
	ctx := context.Background()
	job, err := c.Submit(ctx, "jamming", strings.NewReader(label), client.Ticket{})
	if err != nil {
		panic(err)
	}

	job, err = c.Wait(ctx, job.ID)
	if errors.Is(err, client.ErrNeedsPerson) && job.Reason == "in-doubt" {
		fmt.Println("Did label", job.InDoubt.From, "come out?")
		// A person has looked, and says yes.
		job, err = c.Resolve(ctx, job.ID, api.Resolve{Doubt: job.InDoubt.ID, Done: true})
	}
	if err != nil {
		panic(err)
	}
	fmt.Println(job.State)
	// Output:
	// Did label 1 come out?
	// completed
}

func ExampleClient_Cancel() {
	c, stop := connectToCluster()
	defer stop()
	ctx := context.Background()
	job, err := c.Submit(ctx, "labels", strings.NewReader(label), client.Ticket{Hold: true})
	if err != nil {
		panic(err)
	}

	if _, err := c.Cancel(ctx, job.ID); err != nil {
		panic(err)
	}
	job, err = c.Wait(ctx, job.ID)
	fmt.Println(job.State, errors.Is(err, client.ErrNotCompleted))
	// Output: canceled true
}

// Each run goes on after the last line of the one before. With Follow, Tail would wait for new lines instead of returning.
func ExampleClient_Tail() {
	c, stop := connectToCluster()
	defer stop()
	ctx := context.Background()

	var position client.TailOptions // a real program stores it
	for run := range 2 {
		if _, err := c.Submit(ctx, "labels", strings.NewReader(label), client.Ticket{}); err != nil {
			panic(err)
		}
		err := c.Tail(ctx, position, func(line client.Line) error {
			if line.State == "completed" {
				fmt.Println("run", run, "sees the end of job", line.Job)
			}
			position.From, position.Hash = line.Seq+1, line.Hash
			return nil
		})
		if err != nil {
			panic(err)
		}
	}
	// Output:
	// run 0 sees the end of job 1
	// run 1 sees the end of job 2
}
