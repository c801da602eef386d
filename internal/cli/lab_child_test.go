//go:build unix

package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"runtime/pprof"
	"sync"
	"time"

	"kstate/internal/app"
	"kstate/internal/lab"
	"kstate/internal/lab/broker"
	"kstate/internal/testkit/cost"
	"kstate/internal/zk/server"
	"kstate/model"
)

// This file is the child process (see child_process_test.go) that times the start of a lab, a simulated
// cluster, for the benchmarks in lab_cost_test.go.

const (
	labProfileEnv   = "KSTATE_COST_PROFILE" // an optional file for the child's CPU profile
	labStartTimeout = 2 * time.Minute
)

// labCost is the result of a process that runs a lab. All times are since its start.
type labCost struct {
	ScreenMillis int64 // until the screen showed the lab
	OnlineMillis int64 // until a frame showed all partitions online
	ServedMillis int64 // until every broker had handled its LeaderAndIsr
	CPUMillis    int64 // CPU time of the process until then, on all cores
	PeakMB       int
}

// labChild starts a lab as the command does, waits for the job's goal, and prints a labCost.
func labChild(job childJob) (err error) {
	if name := os.Getenv(labProfileEnv); name != "" {
		out, err := os.Create(name)
		if err != nil {
			return err
		}
		if err := pprof.StartCPUProfile(out); err != nil {
			return err
		}
		defer pprof.StopCPUProfile()
	}

	options := lab.Options{Brokers: 3, TickTime: 2 * time.Second}
	if job.Kind == largeLabJob {
		options.Znodes, err = loadLabSource(job)
		if err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), labStartTimeout)
	defer cancel()
	running, err := app.StartLab(ctx, app.LabOptions{Cluster: options})
	if err != nil {
		return err
	}

	var result labCost
	if job.Kind == labFirstFrameJob {
		result, err = waitForFirstFrame(ctx, running, job.Launched, job.Screen)
	} else {
		result, err = waitUntilServed(ctx, running, job.Launched)
	}
	if err != nil {
		return err
	}

	result.CPUMillis = cpuTime().Milliseconds()
	result.PeakMB, err = cost.Peak(os.Getpid())
	if err != nil {
		return err
	}
	if err := running.Close(); err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(result)
}

// loadLabSource returns the znodes of the job's live cluster or tree file.
func loadLabSource(job childJob) ([]server.Znode, error) {
	inv := &invocation{ctx: context.Background(), command: labCommand(), console: console{err: os.Stderr}}
	if job.ZooKeeper != "" {
		inv.flagValues = map[string][]string{"fork": {job.ZooKeeper}, "read-rate": {"0"}}
		znodes, _, err := forkCluster(inv)
		return znodes, err
	}

	inv.flagValues = map[string][]string{"tree": {job.TreeFile}}
	snap, err := loadTree(inv)
	if err != nil {
		return nil, err
	}
	return app.LabZnodes(snap), nil
}

func waitForFirstFrame(ctx context.Context, running *app.Lab, start time.Time, size screenSize) (labCost, error) {
	drawn := make(chan time.Duration, 1)
	terminal := &labTerminal{onLabDrawn: sync.OnceFunc(func() { drawn <- time.Since(start) })}
	session := running.Session()
	go drawDashboard(ctx, app.Screen{Frames: session.Frames(), Submit: session.Submit}, terminal, size)

	select {
	case elapsed := <-drawn:
		return labCost{ScreenMillis: elapsed.Milliseconds()}, nil
	case <-ctx.Done():
		return labCost{}, errors.New("timed out waiting for the first frame")
	}
}

// waitUntilServed waits until all partitions are online, and then until the brokers know it.
func waitUntilServed(ctx context.Context, running *app.Lab, start time.Time) (labCost, error) {
	var result labCost
	frames := running.Session().Frames()
	for result.OnlineMillis == 0 {
		select {
		case frame := <-frames:
			if frame.View.PartitionCounts[model.OnlinePartition] == labTopics*labPartitions {
				result.OnlineMillis = time.Since(start).Milliseconds()
			}
		case <-ctx.Done():
			return result, errors.New("timed out waiting for the partitions to come online")
		}
	}
	go discardFrames(frames)

	for id := int32(1); id <= labBrokers; id++ {
		for !servesAllReplicas(running.Cluster().Cluster().Broker(id)) {
			if ctx.Err() != nil {
				return result, fmt.Errorf("timed out waiting for broker %d to serve its replicas", id)
			}
			time.Sleep(5 * time.Millisecond)
		}
	}
	result.ServedMillis = time.Since(start).Milliseconds()
	return result, nil
}

// servesAllReplicas reports whether a broker leads or follows all of its replicas.
func servesAllReplicas(b *broker.Broker) bool {
	s := b.Snapshot()
	for i := range s.Hosted {
		if s.Hosted[i].Leader < 0 {
			return false
		}
	}
	return len(s.Hosted) == labTopics*labPartitions*labReplicas/labBrokers
}

// A labTerminal calls onLabDrawn whenever the lab's status line is drawn.
type labTerminal struct{ onLabDrawn func() }

func (l *labTerminal) Write(b []byte) (int, error) {
	if bytes.Contains(b, []byte("LAB")) && bytes.Contains(b, []byte("Partitions")) {
		l.onLabDrawn()
	}
	return len(b), nil
}
