//go:build unix

package cli

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"runtime/pprof"
	"slices"
	"sync"
	"testing"
	"time"

	"kstate/internal/app"
	"kstate/internal/cluster/state"
	"kstate/internal/lab"
	"kstate/internal/lab/broker"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/cost"
	"kstate/internal/zk/server"
	"kstate/model"
)

// These benchmarks measure how fast a lab, a simulated cluster, starts. Each lab runs in a child
// process (see lab_child_test.go).

// The size of the large lab.
const (
	labBrokers    = 20
	labTopics     = 100
	labPartitions = 100 // per topic
	labReplicas   = 3   // per partition
)

// The targets, which are only logged.
const (
	firstFrameTarget  = 300 * time.Millisecond
	largeLabTarget    = 2 * time.Second
	labMemoryTargetMB = 300
)

// BenchmarkFirstFrameOfTheLab measures how soon the default lab appears on the screen.
func BenchmarkFirstFrameOfTheLab(b *testing.B) {
	var best labCost
	for b.Loop() {
		runs := runLabChildren(b, childJob{Kind: labFirstFrameJob, Screen: largeScreen}, 3)
		best = slices.MinFunc(runs, func(x, y labCost) int { return cmp.Compare(x.ScreenMillis, y.ScreenMillis) })
	}
	b.Logf("first frame of the lab after %d ms (aim %v), %d ms of CPU, peak %d MB",
		best.ScreenMillis, firstFrameTarget, best.CPUMillis, best.PeakMB)
}

// BenchmarkLargeLab measures until 10,000 partitions are online and every broker has handled its requests.
func BenchmarkLargeLab(b *testing.B) {
	tests := []struct {
		name       string
		withStates bool
	}{
		{"with states", true},     // like a copy of a live cluster
		{"without states", false}, // the controller must create the state znodes
	}
	for _, tt := range tests {
		b.Run(tt.name, func(b *testing.B) {
			tree := writeTree(b, largeLabTree(tt.withStates))
			var best labCost
			for b.Loop() {
				runs := runLabChildren(b, childJob{Kind: largeLabJob, TreeFile: tree}, 2)
				best = slices.MinFunc(runs, func(x, y labCost) int { return cmp.Compare(x.ServedMillis, y.ServedMillis) })
			}
			logLargeLabCost(b, "a lab", best)
		})
	}
}

// BenchmarkLargeFork is like BenchmarkLargeLab, but copies the cluster from a ZooKeeper server.
func BenchmarkLargeFork(b *testing.B) {
	addr := clitest.Serve(b, largeLabTree(true))
	var result labCost
	for b.Loop() {
		result = runLabChild(b, childJob{Kind: largeLabJob, ZooKeeper: addr})
	}
	logLargeLabCost(b, "a copy", result)
}

func logLargeLabCost(b *testing.B, name string, c labCost) {
	b.Logf("%s of %d brokers and %d partitions: online after %d ms, served after %d ms (aim %v)",
		name, labBrokers, labTopics*labPartitions, c.OnlineMillis, c.ServedMillis, largeLabTarget)
	b.Logf("%d ms of CPU, peak %d MB (aim %d)", c.CPUMillis, c.PeakMB, labMemoryTargetMB)
}

// runLabChildren repeats a job, so that the caller can pick the best run. Other programs may disturb
// some runs, and the first also has to load the program from disk.
func runLabChildren(b *testing.B, job childJob, count int) (runs []labCost) {
	for range count {
		runs = append(runs, runLabChild(b, job))
	}
	return runs
}

func runLabChild(t testing.TB, job childJob) labCost {
	t.Helper()
	job.Launched = time.Now()
	var result labCost
	runChild(t, job, &result)
	return result
}

// largeLabTree returns the large lab's cluster, with or without the partitions' state znodes.
func largeLabTree(withStates bool) *state.File {
	tree := &state.File{Config: state.DefaultConfig()}
	put := func(path string, data []byte) { tree.Znodes = append(tree.Znodes, state.Znode{Path: path, Data: data}) }
	for id := int32(1); id <= labBrokers; id++ {
		put(model.BrokerIDPath(id), clitest.BrokerRegistration(id))
	}
	put(model.ControllerEpochPath, []byte("1"))

	for i := range int32(labTopics) {
		topic := fmt.Sprintf("orders-of-the-day-%04d", i)
		var assignment model.TopicAssignment
		for n := range int32(labPartitions) {
			replicas := threeConsecutiveBrokers(n+i, labBrokers)
			assignment.Partitions = append(assignment.Partitions, model.PartitionAssignment{
				Partition:         n,
				ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas},
			})
			if withStates {
				leadership := model.LeaderIsrAndControllerEpoch{
					LeaderAndIsr:    model.LeaderAndIsr{Leader: replicas[0], LeaderEpoch: 3, ISR: replicas},
					ControllerEpoch: 1,
				}
				put(model.TopicPartitionStatePath(model.TP(topic, n)), model.EncodePartitionState(leadership))
			}
		}
		put(model.TopicPath(topic), model.EncodeTopic(assignment))
	}
	return tree
}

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
	go drawDashboard(ctx, app.Screen{Frames: session.Frames(), Do: session.Do}, terminal, size)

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
