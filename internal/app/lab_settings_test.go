package app_test

import (
	"testing"

	"kstate/internal/app"
	"kstate/internal/config"
	"kstate/internal/lab"
	"kstate/internal/testkit/labtest"
	"kstate/model"
)

func TestTheLabHasTheGivenSettings(t *testing.T) {
	given := config.OfFile("a file", map[string]string{config.MinISR: "3", model.UncleanSetting: "true"})
	d := labtest.Start(t, lab.Options{Brokers: 3}, func(o *app.LabOptions) { o.Given = given })
	d.Up()
	snap := d.Lab.SnapshotNow(t)
	if n, _ := snap.Config.Settings.MinISR(); n != 3 {
		t.Errorf("the screen judges by min.insync.replicas=%d", n)
	}
	if v, _ := snap.Config.Settings.Lookup(model.UncleanSetting); v.Text != "true" || v.Source != "kstate's controller" {
		t.Errorf("the controller has %+v", v)
	}
}
