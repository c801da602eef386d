package words

import (
	"math/rand/v2"
	"strconv"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/internal/testkit/sample"
	"kstate/ui/internal/canvas"
)

func TestNamesKeepTheWordsThatIdentifyThem(t *testing.T) {
	const (
		paid   = "prod.us-east-1.billing.invoice-paid.v1"
		issued = "prod.us-east-1.billing.invoice-issued.v1"
		inEU   = "prod.eu-west-1.billing.invoice-paid.v1"
	)
	tests := []struct {
		name           string
		topic          string
		shown, cluster []string
		width          int
		want           string
	}{
		{name: "it fits", topic: paid, shown: []string{issued}, width: 38, want: paid},
		{name: "shared start", topic: paid, shown: []string{issued}, width: 26, want: "…billing.invoice-paid.v1"},
		{name: "another region is shown", topic: paid, shown: []string{inEU},
			width: 26, want: "…us-east-1…invoice-paid.v1"},
		{name: "another region exists", topic: paid, cluster: []string{inEU},
			width: 26, want: "…us-east-1…invoice-paid.v1"},
		{name: "little room for the region", topic: paid, shown: []string{inEU},
			width: 20, want: "…us…invoice-paid.v1"},
		{name: "the subject beats a hidden twin", topic: paid,
			cluster: []string{inEU}, width: 16, want: "…invoice-paid.v1"},
		{name: "a start of its own", topic: "payments-for-the-whole-of-production-v2",
			width: 24, want: "payments…production-v2"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			names := Among(newViewWithTopics(append(tt.cluster, tt.topic)...), func() []string { return tt.shown })

			if got := names.Topic(tt.topic, tt.width); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

// A tag grows if another name's begins alike.
func TestLongTagTakesThePlaceOfTheEllipsis(t *testing.T) {
	const width = 6
	nameByTag := map[string]string{}
	var name, rival string
	for i := 0; rival == ""; i++ {
		name = "orders-" + strconv.Itoa(i)
		tagStart := hashOf(name)[:width-2]
		rival = nameByTag[tagStart]
		nameByTag[tagStart] = name
	}

	got := withTag(name, width, []string{rival})
	if want := "#" + hashOf(name)[:width-1]; got != want {
		t.Errorf("got %q for %s beside %s, want %q", got, name, rival, want)
	}
}

func TestPathsKeepTheirTopicReadable(t *testing.T) {
	names := Alone(newViewWithTopics(longTopic, "prod.orders"))
	tests := []struct {
		path  string
		width int
		want  string
	}{
		{"/brokers/topics/orders/partitions/0/state", 30, "…/orders/partitions/0/state"},
		{"/brokers/topics/" + longTopic + "/partitions/0/state", 32, "…cart-abandoned.v1/…/0/state"},
		{"/admin/delete_topics/" + longTopic, 30, "/admin/…cart-abandoned.v1"},
		{"/admin/preferred_replica_election", 21, "/admin/pre…a_election"},
	}
	for _, tt := range tests {
		if got := names.Path(tt.path, tt.width); got != tt.want {
			t.Errorf("Path(%q, %d) = %q, want %q", tt.path, tt.width, got, tt.want)
		}
	}
}

// Each name gets a width of its own, as in a pane whose rows have different amounts of other text.
func TestShownNamesThatDifferNeverLookTheSame(t *testing.T) {
	const minWidth, maxWidth = 6, 60

	for seed := range rounds.Tiered(300, 3000, 30_000) { // in a normal run, a thorough run and a sweep
		random := rand.New(rand.NewPCG(uint64(seed), 162))
		topics := sample.SimilarTopicNames(random, 2+random.IntN(30))
		names := Among(newViewWithTopics(topics[:random.IntN(len(topics))]...), func() []string { return topics })

		topicOf := map[string]string{} // by short name
		for _, topic := range topics {
			for range 4 {
				width := minWidth + random.IntN(1+random.IntN(maxWidth-minWidth))
				short := names.Topic(topic, width)

				if canvas.Width(short) > width {
					t.Fatalf("seed %d: got %q for %q, want at most %d columns", seed, short, topic, width)
				}
				if other, isTaken := topicOf[short]; isTaken && other != topic {
					t.Fatalf("seed %d: got %q for both %q and %q", seed, short, topic, other)
				}
				topicOf[short] = topic
			}
		}
	}
}
