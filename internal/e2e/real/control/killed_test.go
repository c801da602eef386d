//go:build real

package control_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
	"kstate/model/znode"
)

// An operator (see rig_test.go) steps through a deletion, and kstate is killed at each stop. Sometimes the
// topic's leader fails at the same moment. A broker takes over, and must complete the deletion only if the
// operator had confirmed NO WAY BACK.
func TestRealKilledKstateCompletesOnlyConfirmedDeletion(t *testing.T) {
	const stopsBeforeConfirmation = 3
	accidents := []struct {
		name        string
		begin, mend func(op *operator, topic string)
	}{
		{"alone", func(*operator, string) {}, func(*operator, string) {}},
		{"frozen", freezeBroker1, thawBroker1},
		{"power-cut", (*operator).cutPowerOfBroker1, restartBroker1},
	}

	for _, version := range []string{"3.9.2", "2.2.2"} {
		t.Run(version, func(t *testing.T) {
			op := newOperator(t, realkafka.StartCluster(t, realkafka.Require(t, version), realkafka.Options{}))
			admin := kadm.NewClient(op.cluster.Client())

			for _, accident := range accidents {
				for steps := range stopsBeforeConfirmation {
					topic := fmt.Sprint(accident.name, steps)
					offsetsErased := stepIntoFilledTopic(op, admin, topic, steps)

					op.kill()
					accident.begin(op, topic)
					waitForBrokerAsController(op)
					accident.mend(op, topic)

					op.waitForISR(topic, 1, 2, 3)
					kept := countRecordsAfterOneMore(op, topic)
					t.Logf("%s, after %d steps: kept %d of %d records", accident.name, steps, kept, filledRecords)
					if kept != filledRecords {
						t.Errorf("%s has %d of its records, want %d", topic, kept, filledRecords)
					}
					if !offsetsErased {
						checkOffsetKept(op, admin, topic, true)
					}
				}
			}

			// After the confirmation, the logs are either still there or being deleted.
			for _, steps := range []int{stopsBeforeConfirmation, stopsBeforeConfirmation + 1} {
				topic := fmt.Sprint("confirmed", steps)
				stepIntoFilledTopic(op, admin, topic, steps)
				op.kill()
				waitForBrokerAsController(op)
				op.waitUntilUnmarked(topic)
				op.waitForLogsOnDisk(topic, 0)
			}
		})
	}
}

const filledRecords = 300

// stepIntoFilledTopic creates a topic with records and a committed offset, starts kstate, and takes some steps
// of the topic's deletion. It reports whether one of them has erased the offsets.
func stepIntoFilledTopic(op *operator, admin *kadm.Client, topic string, steps int) (offsetsErased bool) {
	op.cluster.CreateTopic(topic, [][]int32{{1, 2, 3}}, nil)
	fill(op, topic)
	commitOffset(op, admin, topic)

	op.takeOverAndStepDeletion(topic, "--zookeeper-timeout", "6s")
	const stepThatErasesOffsets = 2
	for range steps {
		op.takeStep()
		op.waitUntilIdle("PAUSED")
	}
	return steps >= stepThatErasesOffsets
}

func fill(op *operator, topic string) {
	op.t.Helper()
	for range filledRecords { // one by one, so that a power cut can take only some of them
		record := &kgo.Record{Topic: topic}
		if err := op.cluster.Client().ProduceSync(clitest.TimeoutContext(op.t), record).FirstErr(); err != nil {
			op.t.Fatalf("a write to %s: %v", topic, err)
		}
	}
}

func freezeBroker1(op *operator, _ string) { op.cluster.PauseBroker(1) }

func thawBroker1(op *operator, topic string) {
	op.waitForISR(topic, 2, 3)
	op.cluster.ResumeBroker(1)
}

func restartBroker1(op *operator, topic string) {
	op.waitForISR(topic, 2, 3) // a controller has handled the death
	op.restartKilledBroker(1)
}

func waitForBrokerAsController(op *operator) {
	op.t.Helper()
	wait.For(op.t, "a broker as the controller", func() bool {
		data, _, err := op.cluster.Conn.Get(op.cluster.Chroot + znode.ControllerPath)
		id, present, _ := znode.DecodeController(znode.ControllerPath, data)
		return err == nil && present && id != kstateBrokerID
	})
}

// countRecordsAfterOneMore checks that topic takes a write again, and returns how many records precede that.
func countRecordsAfterOneMore(op *operator, topic string) (count int) {
	op.t.Helper()
	const last = "last"
	client, err := kgo.NewClient(append(op.cluster.ClientOptions(), kgo.ConsumeTopics(topic))...)
	if err != nil {
		op.t.Fatal(err)
	}
	defer client.Close()

	ctx, cancel := context.WithTimeout(op.t.Context(), 2*time.Minute)
	defer cancel()
	if err := client.ProduceSync(ctx, &kgo.Record{Topic: topic, Value: []byte(last)}).FirstErr(); err != nil {
		op.t.Fatalf("a write to %s after the failover: %v", topic, err)
	}

	for ctx.Err() == nil {
		for _, record := range client.PollFetches(ctx).Records() {
			if string(record.Value) == last {
				return count
			}
			count++
		}
	}
	op.t.Fatalf("read %d records of %s, but not the last one", count, topic)
	return count
}
