package integration_test

import (
	"kstate/internal/cluster/probe"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/lab"
	"kstate/internal/ops/admin"
	"kstate/internal/testkit/labtest"
	"kstate/model"
	"kstate/zkwatch"
	"testing"
	"time"
)

func patientProber() *probe.Prober {
	return &probe.Prober{Channel: plaintext, Pause: time.Millisecond, ContactTimeout: labtest.Timeout, RequestTimeout: labtest.Timeout}
}

// twoBatches is a lab in which broker 1 leads t-0 and t-1, and broker 2 follows. A killed broker stays registered.
func twoBatches(t *testing.T) (*labtest.Lab, *admin.Administrator) {
	d := labtest.Start(t, lab.Options{Brokers: 3, SessionTimeout: labtest.Timeout,
		Topics: []model.CreateTopic{{Topic: "t", Assignment: [][]int32{{1, 2}, {1, 2}}}}})
	d.Online(2, 4)
	a := &admin.Administrator{Ctx: t.Context()}
	if err := a.Connect(zkwatch.Options{Servers: d.Cluster().Addr()}, admin.Settings{}, false); err != nil {
		t.Fatal(err)
	}
	t.TempDir() // the first call registers the removal, which on Windows must follow the closing of the audit log
	t.Cleanup(a.Close)
	a.Planner.Pace = leaders.Pace{BatchSize: 1}
	return d, a
}
