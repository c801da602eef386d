package app

import (
	"context"
	"os"
	"strings"
	"testing"

	"kstate/engine"
	"kstate/internal/testkit/wait"
	"kstate/internal/zk/server"
	"kstate/model"
)

// These tests cover when kstate becomes the controller and when it stays on standby. They use a
// bareCluster (bare_cluster_test.go).

func TestStartingOnStandbyPlansNoTakeover(t *testing.T) {
	t.Parallel()
	cluster := newBareCluster(t)
	cluster.makeBroker1Controller()

	must(t, cluster.startAndQuit())

	if log, _ := os.ReadFile(cluster.options.AuditLog); len(log) > 0 {
		t.Errorf("audit log: got %q, want it empty", log)
	}
}

// A takeover must be recorded in the audit log first. If that fails, kstate may still run for a
// vacant /controller, but must not depose a broker.
func TestUnauditedTakeoverContinuesOnlyIfRoleIsVacant(t *testing.T) {
	t.Parallel()
	tests := []struct {
		name               string
		brokerIsController bool
		auditLogFails      bool
		wantWarning        bool
		wantError          string
	}{
		{name: "vacant"},
		{name: "vacant and audit log fails", auditLogFails: true, wantWarning: true},
		{
			name:               "occupied and audit log fails",
			brokerIsController: true,
			auditLogFails:      true,
			wantError:          "could not be recorded first",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			cluster := newBareCluster(t)
			cluster.options.TakeOver = true
			if tt.brokerIsController {
				cluster.makeBroker1Controller()
			}
			control, err := NewControl(t.Context(), cluster.options)
			must(t, err)

			// Break the audit log when kstate prints its last line before the takeover.
			control.opt.Say = func(line string) {
				cluster.options.Say(line)
				if tt.auditLogFails && strings.HasPrefix(line, "recording to") {
					control.admin.Audit.Close()
				}
			}
			err = control.Run(t.Context(), func(context.Context, Screen) error { return nil })

			checkError(t, err, tt.wantError)
			output := cluster.output.String()
			if got := strings.Contains(output, "kstate will try anyway"); got != tt.wantWarning {
				t.Errorf("printed a warning: got %t, want %t; output:\n%s", got, tt.wantWarning, output)
			}
		})
	}
}

func TestTakeoverOfVacantRoleDoesNotDeposeBrokerThatWonIt(t *testing.T) {
	t.Parallel()
	cluster := newBareCluster(t)
	cluster.makeBroker1Controller()

	err := cluster.runControl(func(ctx context.Context, control *Control) {
		// This takeover was planned while there was no controller.
		ownEngine{control}.TakeOver(engine.NoController)
		wait.For(t, "an empty queue", func() bool {
			frame, err := control.Session().Frame(ctx)
			return err == nil && frame.Event == nil && frame.QueueLen == 0
		})
		if !cluster.brokerIsController() {
			t.Error("broker 1 has lost /controller")
		}

		// A takeover that names the broker does depose it.
		ownEngine{control}.TakeOver(1)
		cluster.waitForTerm(control)
	})

	must(t, err)
}

func TestKstateDoesNotTakeOverWhileNoBrokerAcceptsIt(t *testing.T) {
	t.Parallel()
	cluster := newBareCluster(t)
	cluster.addIdleBroker(1)

	// kstate stays out of the election for a vacant /controller.
	err := cluster.runControl(func(_ context.Context, control *Control) {
		cluster.waitForNotice(control, "kstate cannot take over")
		cluster.waitForNotice(control, "staying out of the election")
	})
	must(t, err)
	if stat, _ := cluster.store.Exists(model.ControllerEpochPath); stat.Version != 0 {
		t.Errorf("got %d writes to /controller_epoch, want none", stat.Version)
	}

	// It also refuses an explicit takeover.
	cluster.makeBroker1Controller()
	cluster.options.TakeOver = true
	checkError(t, cluster.startAndQuit(), "cannot take over: no broker accepts")
	if !cluster.brokerIsController() {
		t.Error("broker 1 has lost /controller")
	}
}

func TestTakeoverThatDeletesTopicNeedsAcceptDataLoss(t *testing.T) {
	t.Parallel()
	for _, role := range []string{"vacant", "occupied"} {
		t.Run(role, func(t *testing.T) {
			cluster := newBareCluster(t)
			cluster.options.TakeOver = true
			if role == "occupied" {
				cluster.makeBroker1Controller()
			}
			cluster.write(
				server.Create(model.TopicPath("t"), []byte(`{"version":1,"partitions":{}}`), server.Persistent),
				server.Create(model.AdminPath, nil, server.Persistent),
				server.Create(model.DeleteTopicsPath, nil, server.Persistent),
				server.Create(model.DeleteTopicPath("t"), nil, server.Persistent),
			)

			checkError(t, cluster.startAndQuit(), "--accept-data-loss")
			if stat, _ := cluster.store.Exists(model.ControllerEpochPath); stat.Version != 0 {
				t.Errorf("got %d writes to /controller_epoch, want none", stat.Version)
			}

			cluster.options.AcceptDataLoss = true
			must(t, cluster.runControl(func(_ context.Context, control *Control) { cluster.waitForTerm(control) }))
		})
	}
}
