package replay

import (
	"math/rand/v2"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"kstate/internal/logs/logtext"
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
			LeaderAndIsr: model.LeaderAndIsr{Leader: logtext.Number(leader(text)), LeaderEpoch: logtext.Number(epoch(text)), PartitionEpoch: logtext.Number(version(text)), ISR: logtext.Numbers(isr(text))}}
		for _, m := range member.FindAllStringSubmatch(text, -1) {
			want.ISR = append(want.ISR, logtext.Number(m[1]))
		}
		if leader(text) == "" || want.LeaderEpoch < 0 || want.ISR == nil || !strings.Contains(strings.ToLower(text), "isr") {
			want = nil
		} else {
			found++
		}
		f := fieldsIn(text)
		if got := f.leadership(); !reflect.DeepEqual(got, want) || !reflect.DeepEqual(f.replicas(), logtext.Numbers(replicas(text))) {
			t.Fatalf("%s: %+v on %v, want %+v on %s", text, got, f.replicas(), want, replicas(text))
		}
	}
	if found < 100 {
		t.Errorf("only %d texts had a leadership", found)
	}
}
