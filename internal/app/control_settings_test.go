package app

import (
	"context"
	"testing"

	"kstate/internal/lab/broker"
	"kstate/model"
)

// A controller keeps its settings during its term, but must notice that the brokers run another release.
func TestControllerFollowsBrokersThatLearnDecompressionLimit(t *testing.T) {
	t.Parallel()
	cluster := newBareCluster(t)
	brokers := broker.New(broker.Config{ZooKeeper: []string{cluster.options.ZooKeeper.Servers}})
	t.Cleanup(brokers.Close)
	_, err := brokers.Add(1, broker.Settings{})
	must(t, err)

	must(t, cluster.runControl(func(ctx context.Context, control *Control) {
		defer brokers.Close() // otherwise kstate would wait for the broker to hear of its successor
		cluster.waitForTerm(control)
		must(t, brokers.Start(t.Context()))

		for _, limit := range []string{"", "1000", ""} {
			properties := map[string]string{}
			if limit != "" {
				properties[model.DecompressionLimitSetting] = limit
			}
			brokers.SetProperties(properties)

			control.learnSettings(ctx)

			got := control.settings.current.Load().Engine.BrokerConfig[model.DecompressionLimitSetting]
			if got != limit {
				t.Errorf("the controller has the limit %q, want %q", got, limit)
			}
		}
	}))
}
