package app_test

import (
	"context"
	"errors"
	"testing"

	"kstate/internal/app"
	"kstate/internal/cluster/source"
	"kstate/internal/testkit/labtest"
	"kstate/model"
	"kstate/zkwatch"
)

// On the screen too, advice is tried on a copy: only what helps is called a fix.
func TestTheScreenShowsAdviceThatWasTried(t *testing.T) {
	_, addr := labtest.ServeTree(t, labtest.LoadTree(t, "../cluster/state/testdata/reports/20-isr-only-member-dead.json"))
	live := source.Live{ZooKeeper: zkwatch.Options{Servers: addr}}
	conn, err := source.Connect(context.Background(), live.ZooKeeper)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	ctx, cancel := context.WithTimeout(context.Background(), labtest.Timeout)
	defer cancel()
	err = app.Observe(ctx, app.ObserveOptions{Conn: conn, Source: live.String(), Say: func(string) {}}, func(s app.Screen) error {
		s.Do(model.Explain{Subject: model.Subject{Kind: model.PartitionSubject, Topic: "payments"}})
		for {
			select {
			case f := <-s.Frames:
				if e := f.Explanation; e != nil && len(e.Causes) > 0 && len(e.Causes[0].Fix) > 0 {
					if fix := e.Causes[0].Fix[0].Do; fix != "start broker 2 if it still has its data" {
						t.Errorf("the fix is %q", fix)
					}
					return nil
				}
			case <-ctx.Done():
				return errors.New("no advice was tried")
			}
		}
	})
	if err != nil {
		t.Error(err)
	}
}
