package app_test

import (
	"testing"

	"kstate/internal/lab"
	"kstate/internal/testkit/labtest"
	"kstate/model"
)

func TestSettledShowsWhatCameBefore(t *testing.T) {
	t.Parallel()
	d := labtest.Start(t, lab.Options{Brokers: 3})
	d.Up()
	client := labtest.Client(t, d.Cluster().Addr())
	for _, topic := range []string{"orders", "clicks"} {
		labtest.CreateMarker(t, client, topic)
		if d.Settled().View.KnowsTopic(topic) {
			t.Errorf("%s is not deleted yet", topic)
		}
	}
	d.Session().Do(model.Pause{})
	if f, err := d.Flush(t.Context()); err != nil || f.Run != model.Paused {
		t.Errorf("after a pause: %v, %v", f.Run, err)
	}
}
