package app

import (
	"context"
	"os"
	"strings"
	"testing"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model/znode"
)

// These tests cover when kstate becomes the controller and when it stays on standby. They use a
// bareCluster (bare_cluster_test.go).

func TestStartingOnStandbyPlansNoTakeover(t *testing.T) {
	t.Parallel()
	cluster := newBareCluster(t)
	cluster.makeBroker1Controller()

	must(t, cluster.runOnStandby(func(context.Context, *Control) {}))

	if log, _ := os.ReadFile(cluster.options.AuditLog); len(log) > 0 {
		t.Errorf("audit log: got %q, want it empty", log)
	}
}

func TestUnauditedTakeoverIsRefused(t *testing.T) {
	t.Parallel()
	for _, role := range []string{"vacant", "occupied"} {
		t.Run(role, func(t *testing.T) {
			cluster := newBareCluster(t)
			if role == "occupied" {
				cluster.makeBroker1Controller()
			}
			control, err := NewControl(t.Context(), cluster.options)
			must(t, err)

			// Break the audit log when kstate prints its last line before the takeover.
			control.opt.Say = func(line string) {
				if strings.HasPrefix(line, "recording to") {
					control.admin.Audit.Close()
				}
			}
			err = control.Run(t.Context(), func(context.Context, Screen) error { return nil })

			checkError(t, err, "could not be recorded first")
			cluster.checkTermsBegun(0)
		})
	}
}

func TestKstateDoesNotTakeOverWhileNoBrokerAcceptsIt(t *testing.T) {
	t.Parallel()
	cluster := newBareCluster(t)
	cluster.addIdleBroker(1)

	checkError(t, cluster.startAndQuit(), "cannot take over: no broker accepts")

	// The brokers may also turn against kstate after a takeover was confirmed.
	err := cluster.runOnStandby(func(_ context.Context, control *Control) {
		cluster.waitForNotice(control, "kstate cannot take over")
		ownEngine{control}.TakeOver(engine.NoController)
		cluster.waitForNotice(control, "stays out of the election")
	})
	must(t, err)
	cluster.checkTermsBegun(0)
}

// Kafka's controller cannot start on these trees, so the checks before a takeover must apply the fix too.
func TestTakeoverWithFixForHalfDeletedTopics(t *testing.T) {
	t.Parallel()
	const moving = `{"version":2,"partitions":{"0":[2,1]},"adding_replicas":{"0":[2]},"removing_replicas":{"0":[1]}}`
	for name, data := range map[string]string{"no state znode": moving, "unreadable": `{"version":3,"partitions":7}`} {
		t.Run(name, func(t *testing.T) {
			cluster := newBareCluster(t)
			cluster.options.AcceptDataLoss = true
			cluster.write(server.Create(znode.TopicPath("t"), []byte(data), server.Persistent))

			cluster.options.Settings.Engine.Fix.HalfDeletedTopics = true
			must(t, cluster.runControl(func(_ context.Context, control *Control) { cluster.waitForTerm(control) }))
		})
	}
}

func TestTakeoverThatDeletesTopicNeedsAcceptDataLoss(t *testing.T) {
	t.Parallel()
	for _, role := range []string{"vacant", "occupied"} {
		t.Run(role, func(t *testing.T) {
			cluster := newBareCluster(t)
			if role == "occupied" {
				cluster.makeBroker1Controller()
			}
			cluster.write(
				server.Create(znode.TopicPath("t"), []byte(`{"version":1,"partitions":{}}`), server.Persistent),
				server.Create(znode.AdminPath, nil, server.Persistent),
				server.Create(znode.DeleteTopicsPath, nil, server.Persistent),
				server.Create(znode.DeleteTopicPath("t"), nil, server.Persistent),
			)

			checkError(t, cluster.startAndQuit(), "--accept-data-loss")
			cluster.checkTermsBegun(0)

			cluster.options.AcceptDataLoss = true
			must(t, cluster.runControl(func(_ context.Context, control *Control) { cluster.waitForTerm(control) }))
		})
	}
}
