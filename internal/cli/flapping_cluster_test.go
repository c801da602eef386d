//go:build unix

package cli

import (
	"context"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"kstate/engine"
	"kstate/internal/debug/debugger"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/testkit/clitest"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/model/znode"
)

// This file generates the load for BenchmarkScreen: a controller that is kept busy by a broker that
// keeps leaving and rejoining.

const stepRate = 1000 // controller steps per second

// startBusyController runs a controller at stepRate until ctx ends, and counts its steps.
func startBusyController(ctx context.Context, steps *atomic.Int64) *debugger.Session {
	countStep := func(record history.Record) {
		if record.Step != nil {
			steps.Add(1)
		}
	}
	const controllerID = 1000
	cluster := newFlappingCluster()
	session := debugger.NewSession(debugger.Options{
		Engine:   engine.New(engine.DefaultConfig(controllerID)),
		Env:      cluster,
		Mode:     frame.LabMode,
		Source:   "127.0.0.1:2181",
		Recorded: []func(history.Record){countStep},
	})
	go session.Run(ctx)

	// Give the controller more work whenever it falls below the rate.
	go func() {
		begin := time.Now()
		for tick := time.NewTicker(2 * time.Millisecond); ctx.Err() == nil; <-tick.C {
			if float64(steps.Load()) > stepRate*time.Since(begin).Seconds() {
				continue
			}
			for _, input := range cluster.toggleBroker3() {
				session.Input(input)
			}
		}
	}()
	return session
}

// A flappingCluster is a debugger.Environment with three brokers in an in-memory ZooKeeper. It is safe
// for concurrent use.
type flappingCluster struct {
	mu        sync.Mutex
	world     *world.World
	session   int64 // owns the brokers' registrations
	broker3Up bool
}

// newFlappingCluster returns a cluster with four topics of three partitions each.
func newFlappingCluster() *flappingCluster {
	store := server.NewStore(server.Options{})
	session, _ := store.CreateSession(time.Hour)
	cluster := &flappingCluster{world: world.New(world.Options{Store: store}), session: session, broker3Up: true}

	znodes := []server.Znode{
		{Path: znode.DeleteTopicsPath},
		{Path: znode.IsrChangeNotificationPath},
		{Path: znode.LogDirEventNotificationPath},
	}
	for id := int32(1); id <= 3; id++ {
		znodes = append(znodes, server.Znode{Path: znode.BrokerIDPath(id), Owner: session, Data: clitest.BrokerRegistration(id)})
	}
	for i := range 4 {
		var topic znode.TopicAssignment
		for n := range int32(3) {
			replicas := model.ReplicaAssignment{Replicas: []int32{n%3 + 1, (n+1)%3 + 1}}
			topic.Partitions = append(topic.Partitions, znode.PartitionAssignment{Partition: n, ReplicaAssignment: replicas})
		}
		path := znode.TopicPath(fmt.Sprintf("orders-%d", i))
		znodes = append(znodes, server.Znode{Path: path, Data: znode.EncodeTopic(topic)})
	}

	if err := store.Load(znodes); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	return cluster
}

// toggleBroker3 unregisters or registers broker 3, and returns the resulting inputs for the controller.
func (c *flappingCluster) toggleBroker3() []model.Input {
	c.mu.Lock()
	defer c.mu.Unlock()

	op := server.Delete(znode.BrokerIDPath(3), -1) // any version
	if !c.broker3Up {
		op = server.Create(znode.BrokerIDPath(3), clitest.BrokerRegistration(3), server.Ephemeral)
	}
	c.world.Store.Apply(c.session, op)
	c.broker3Up = !c.broker3Up

	var inputs []model.Input
	for next, ok := c.world.Next(); ok; next, ok = c.world.Next() {
		inputs = append(inputs, next.Of)
	}
	return inputs
}

// The remaining methods implement debugger.Environment.

func (c *flappingCluster) Perform(step model.Step) model.Result {
	c.mu.Lock()
	defer c.mu.Unlock()

	result := c.world.Perform(step)
	result.At = time.Now().UnixMilli()
	// Forget the requests to brokers, which would otherwise pile up.
	c.world.Sent = nil
	c.world.Replies = nil
	return result
}

func (c *flappingCluster) Brokers(view *model.View) []history.BrokerStatus {
	var brokers []history.BrokerStatus
	for id := int32(1); id <= 3; id++ {
		status := history.BrokerStatus{ID: id, State: "down", Leads: view.Leads(id), Replicas: view.Hosts(id)}
		if view.IsLive(id) {
			status.State = "live"
		}
		brokers = append(brokers, status)
	}
	return brokers
}

func (c *flappingCluster) EventEnded(model.Event, *model.View, bool) {}
func (c *flappingCluster) ExpireSession() error                      { return nil }
func (c *flappingCluster) Connection() frame.Connection              { return frame.Connection{Connected: true} }
func (c *flappingCluster) Channels() []model.Channel                 { return nil }
