package words

import (
	"testing"

	"kstate/model"
	"kstate/ui/internal/canvas"
)

const longTopic = "prod.eu-west-1.checkout.cart-abandoned.v1"

func newViewWithTopics(topics ...string) *model.View {
	cluster := model.NewCluster()
	for _, name := range topics {
		cluster.AddTopic(name)
	}
	return cluster.Freeze()
}

func TestFitNamesCutsOnlyTopics(t *testing.T) {
	view := newViewWithTopics(longTopic)
	tests := []struct {
		name  string
		text  string
		width int
		want  string
	}{
		{"topic that fits", "Take " + longTopic, 80, "Take " + longTopic},
		{"long partition name", "Take " + longTopic + "-12", 27, "Take …cart-abandoned.v1-12"},
		{"znode path", "/brokers/topics/" + longTopic, 20, "/brokers/topics/" + longTopic},
		{"config name", "unclean.leader.election.enable", 20, "unclean.leader.election.enable"},
		{"event name", "AutoPreferredReplicaLeaderElection", 20, "AutoPreferredReplicaLeaderElection"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := Alone(view).Fit(canvas.Line{{Text: tt.text}}, tt.width).Text(); got != tt.want {
				t.Errorf("Fit(%q, %d) = %q, want %q", tt.text, tt.width, got, tt.want)
			}
		})
	}
}

func TestFitNamesShortensListsByWholeNames(t *testing.T) {
	const (
		longPartitions  = longTopic + "-0, " + longTopic + "-1, " + longTopic + "-2"
		shortPartitions = "orders-0, orders-1, orders-2"
		configs         = "min.insync.replicas, unclean.leader.election.enable"
	)
	view := newViewWithTopics(longTopic, "orders")
	tests := []struct {
		name  string
		text  string
		width int
		want  string
	}{
		{"all names fit", longPartitions + ".", 140, longPartitions + "."},
		{"two names fit", longPartitions + ".", 100, longTopic + "-0, " + longTopic + "-1 and 1 more."},
		{"count grows", longPartitions + " and 5 more are offline", 70, longTopic + "-0 and 7 more are offline"},
		{"short names are kept", shortPartitions, 20, shortPartitions},
		{"config names are kept", configs, 20, configs},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := Alone(view).Fit(canvas.Line{{Text: tt.text}}, tt.width).Text(); got != tt.want {
				t.Errorf("Fit(%q, %d) = %q, want %q", tt.text, tt.width, got, tt.want)
			}
		})
	}
}

func TestWithoutTopic(t *testing.T) {
	tests := []struct {
		name        string
		text, topic string
		width       int
		want        string
	}{
		{"topic name", "Queue " + longTopic + ".", longTopic, 20, "Queue the topic."},
		{"after the word topic", "delete topic " + longTopic, longTopic, 20, "delete the topic"},
		{"partition name", "Take " + longTopic + "-3 offline", longTopic, 20, "Take partition 3 offline"},
		{"replica", "Take replica " + longTopic + "-3 offline", longTopic, 20, "Take a replica of partition 3 offline"},
		{"another topic", "delete topic " + longTopic + ".dlq", longTopic, 20, "delete topic " + longTopic + ".dlq"},
		{"line that fits", "Queue " + longTopic, longTopic, 80, "Queue " + longTopic},
		{"short topic name", "Queue orders", "orders", 5, "Queue orders"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := WithoutTopic(canvas.Line{{Text: tt.text}}, tt.topic, tt.width).Text(); got != tt.want {
				t.Errorf("WithoutTopic(%q, %d) = %q, want %q", tt.text, tt.width, got, tt.want)
			}
		})
	}
}
