package words

import (
	"testing"

	"kstate/model"
	"kstate/ui/internal/canvas"
)

const longTopic = "prod.eu-west-1.checkout.cart-abandoned.v1"

func viewOf(topics ...string) *model.View {
	c := model.NewCluster()
	for _, name := range topics {
		c.AddTopic(name)
	}
	return c.Freeze()
}

func TestShortNameTellsSimilarTopicsApart(t *testing.T) {
	names := []string{longTopic,
		"prod.eu-west-2.checkout.cart-abandoned.v1",
		"prod.us-east-1.checkout.cart-abandoned.v1",
		"prod.eu-west-1.checkout.cart-abandoned.v2",
	}
	v := viewOf(names...)
	for w := 20; w < 45; w++ {
		seen := map[string]bool{}
		for _, name := range names {
			short := ShortName(v, name, w)
			if seen[short] || canvas.Width(short) != min(w, len(name)) {
				t.Errorf("in %d columns, %s is %s", w, name, short)
			}
			seen[short] = true
		}
	}
}

func TestFitNamesCutsOnlyTopics(t *testing.T) {
	fit := func(text string, w int) string {
		return FitNames(viewOf(longTopic), canvas.Line{{Text: text}}, w).Text()
	}
	texts{
		{fit("Take "+longTopic, 80), "Take " + longTopic},
		{fit("Take "+longTopic+"-12", 27), "Take prod.e" + canvas.Ellipsis + "abandoned.v1-12"},
		{fit("/brokers/topics/"+longTopic, 20), "/brokers/topics/" + longTopic},
		{fit("unclean.leader.election.enable", 20), "unclean.leader.election.enable"},
		{fit("AutoPreferredReplicaLeaderElection", 20), "AutoPreferredReplicaLeaderElection"},
	}.check(t)
}

func TestFitNamesKeepsOneWholeNameOfAList(t *testing.T) {
	fit := func(text string, w int) string {
		return FitNames(viewOf(longTopic, "orders"), canvas.Line{{Text: text}}, w).Text()
	}
	three := longTopic + "-0, " + longTopic + "-1, " + longTopic + "-2"
	texts{
		{fit(three+".", 140), three + "."},
		{fit(three+".", 100), longTopic + "-0, " + longTopic + "-1 and 1 more."},
		{fit(three+" and 5 more are offline", 70), longTopic + "-0 and 7 more are offline"},
		{fit("orders-0, orders-1, orders-2", 20), "orders-0, orders-1, orders-2"},
		{fit("min.insync.replicas, unclean.leader.election.enable", 20), "min.insync.replicas, unclean.leader.election.enable"},
	}.check(t)
}

func TestWithoutTopic(t *testing.T) {
	fit := func(text, topic string, w int) string {
		return WithoutTopic(canvas.Line{{Text: text}}, topic, w).Text()
	}
	texts{
		{fit("Queue "+longTopic+".", longTopic, 20), "Queue the topic."},
		{fit("delete topic "+longTopic, longTopic, 20), "delete the topic"},
		{fit("Take "+longTopic+"-3 offline", longTopic, 20), "Take partition 3 offline"},
		{fit("delete topic "+longTopic+".dlq", longTopic, 20), "delete topic " + longTopic + ".dlq"},
		{fit("Queue "+longTopic, longTopic, 80), "Queue " + longTopic},
		{fit("Queue orders", "orders", 5), "Queue orders"},
	}.check(t)
}
