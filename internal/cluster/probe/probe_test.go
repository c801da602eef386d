package probe

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
)

// The reference is franz-go's table of the API versions in each release.
func TestReleaseIsInferredFromAPIVersions(t *testing.T) {
	const releases = "0.11.0 1.0 1.1 2.0 2.1 2.2 2.3 2.4 2.5 2.6 2.7 2.8 3.0 3.1 3.2 3.3 3.4 3.5 3.6 3.7 3.8 3.9"
	for release := range strings.FieldsSeq(releases) {
		versions := kmsg.NewPtrApiVersionsResponse()
		kversion.FromString(release).EachMaxKeyVersion(func(key, version int16) {
			versions.ApiKeys = append(versions.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: key, MaxVersion: version})
		})

		want := release
		if release == "3.5" || release == "3.6" {
			want = "3.5 to 3.6" // releasesOf can't tell these apart
		}
		checkEqual(t, "release inferred for "+release, releasesOf(versions).String(), want)
	}
}

// On a large cluster, only the topics with the newest 1,000 partitions are requested from every
// broker. Each of the others is requested from one.
func TestLargeClusterIsSampled(t *testing.T) {
	const (
		brokers      = 30
		topics       = 70 // t0 to t69, of 100 partitions each
		newestTopics = 10
	)
	r := newTestRound(&Prober{}, clusterSize{brokers: brokers, topics: topics})

	byBroker, sampled := r.sampleTopics(r.snap)

	checkEqual(t, "sampled", sampled, true)
	brokersAsked := map[string]int{}
	for _, requested := range byBroker {
		for _, topic := range requested {
			brokersAsked[topic]++
		}
	}
	for i := range topics {
		want := 1
		if i >= topics-newestTopics {
			want = brokers
		}
		topic := fmt.Sprint("t", i)
		checkEqual(t, "brokers asked about "+topic, brokersAsked[topic], want)
	}

	// Everything turns the sampling off.
	r.Everything = true
	byBroker, sampled = r.sampleTopics(r.snap)

	checkEqual(t, "sampled with Everything", sampled, false)
	checkEqual(t, "topics for broker 7 with Everything", len(byBroker[7]), topics)
	if !slices.Equal(byBroker[7], byBroker[8]) {
		t.Errorf("with Everything: got %v for broker 7 and %v for broker 8, want the same", byBroker[7], byBroker[8])
	}
}
