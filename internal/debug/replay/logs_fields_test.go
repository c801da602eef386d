package replay

import (
	"math/rand/v2"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// What the fields are, in the plainest words.
func TestFieldsAreReadAsByTheirExpressions(t *testing.T) {
	field := func(expression string) func(string) string {
		x := regexp.MustCompile(expression)
		return func(text string) string { return append(x.FindStringSubmatch(text), "", "")[1] }
	}
	leader, epoch := field(`(?:Leader:|leader=|"leader":)(-?\d+)`), field(`(?:LeaderEpoch:|leaderEpoch=|"leader_epoch":)(\d+)`)
	version, isr := field(`(?:ZkVersion:|zkVersion=|partitionEpoch=)(\d+)`), field(`(?:ISR:|isr=|"isr":)(?:\w*\(|\[)?([\d, ]*)`)
	replicas, member := field(`(?:AllReplicas:|replicas=|assigned replicas )\[?([\d, ]*)`), regexp.MustCompile(`brokerId=(\d+)`)
	names := strings.Split(`Leader:|leader=|"leader":|LeaderEpoch:|leaderEpoch=|"leader_epoch":|ZkVersion:|zkVersion=|partitionEpoch=|ISR:|isr=|"isr":|AllReplicas:|replicas=|assigned replicas |brokerId=|`, "|")
	values := strings.Split(`1|23|-1|-||x|1,2,|[3, 4]|[]|List(5, 6)|(7)|99999999999|List(BrokerState(`, "|")
	r, found := rand.New(rand.NewPCG(1, 2)), 0
	for range rounds.Of(3000, 300_000) {
		text := ""
		for range r.IntN(14) {
			text += names[r.IntN(len(names))] + values[r.IntN(len(values))] + ", "[:r.IntN(3)]
		}
		want := &model.LeaderIsrAndControllerEpoch{ControllerEpoch: -1,
			LeaderAndIsr: model.LeaderAndIsr{Leader: number(leader(text)), LeaderEpoch: number(epoch(text)), PartitionEpoch: number(version(text)), ISR: numbers(isr(text))}}
		for _, m := range member.FindAllStringSubmatch(text, -1) {
			want.ISR = append(want.ISR, number(m[1]))
		}
		if leader(text) == "" || want.LeaderEpoch < 0 || want.ISR == nil || !strings.Contains(strings.ToLower(text), "isr") {
			want = nil
		} else {
			found++
		}
		f := fieldsIn(text)
		if got := f.leadership(); !reflect.DeepEqual(got, want) || !reflect.DeepEqual(f.replicas(), numbers(replicas(text))) {
			t.Fatalf("%s: %+v on %v, want %+v on %s", text, got, f.replicas(), want, replicas(text))
		}
	}
	if found < 100 {
		t.Errorf("only %d texts had a leadership", found)
	}
}

func TestAWordIsFoundAtEveryPlace(t *testing.T) {
	for _, rules := range []*textRules{lineRules, brokerRules} {
		for _, rule := range rules.list {
			for before := range 8 {
				if text := strings.Repeat("?", before) + rule.word; !rules.mention(text) || rules.mention(text[:before+3]) {
					t.Errorf("%q", text)
				}
			}
		}
	}
}

func TestAFormatMatchesAsItsExpression(t *testing.T) {
	pieces := []string{"a", "b.c", "_", "-", "-", "1", "23", ",", "[", "]", " from ", "a-1", "[a,1]", " "}
	r, groups := rand.New(rand.NewPCG(1, 2)), strings.NewReplacer("%d", `(\d+)`, "%w", `(\w+)`, "%p", partitionName)
	for _, source := range []string{"%p", "%p from %w", "%d from %p", " from %p "} {
		fast, plain, found := format(source), expression("^"+groups.Replace(source)), 0
		for range rounds.Of(20_000, 1_000_000) {
			text := ""
			for range r.IntN(7) {
				text += pieces[r.IntN(len(pieces))]
			}
			if got, want := fast(text), plain(text); !reflect.DeepEqual(got, want) {
				t.Fatalf("%q in %q: %q, want %q", source, text, got, want)
			} else if got != nil {
				found++
			}
		}
		if found == 0 {
			t.Errorf("%q has matched nothing", source)
		}
	}
}
