package state

import (
	"testing"

	"kstate/model"
)

func askAll(b *backlogTree) { b.ask(1, 2, 3) }

func wantFitness(t *testing.T, name string, got, want Fitness) {
	t.Helper()
	if got.Verdict != want.Verdict || got.Defect != want.Defect {
		t.Errorf("%s: got %+v, want %+v", name, got, want)
	}
	equal(t, name+": there is an objection", got.Objection() != "", want.Defect != NoDefect)
}

func TestMayLead(t *testing.T) {
	contact := func(c Contact, ids ...int32) func(*backlogTree) {
		return func(b *backlogTree) {
			for _, id := range ids {
				b.answer(id).Contact = c
			}
		}
	}
	gap := func(about Question, why string) func(*backlogTree) {
		return func(b *backlogTree) { b.answer(2).Gaps = []Gap{{About: about, Why: why}} }
	}
	shutsDown := func(b *backlogTree) { b.answer(2).Offline = map[string][]int32{"t": {0}} }
	unknown := Fitness{Verdict: Undecided}

	for name, c := range map[string]struct {
		stage func(*backlogTree)
		want  Fitness // of broker 2
	}{
		"it responds":                    {want: Fitness{Verdict: Yes}},
		"no broker was queried":          {stage: func(b *backlogTree) { b.Brokers = BrokerAnswers{} }, want: unknown},
		"it has restarted since":         {stage: func(b *backlogTree) { b.register(2, "a") }, want: unknown},
		"it left during the query":       {stage: contact(Left, 2), want: Fitness{Verdict: Undecided, Defect: Leaving}},
		"it lacks kstate's listener":     {stage: contact(NoListener, 2), want: unknown},
		"it is silent":                   {stage: contact(Silent, 2), want: Fitness{Verdict: No, Defect: NotAnswering}},
		"all brokers are silent":         {stage: contact(Silent, 1, 2, 3), want: unknown},
		"it is unreachable":              {stage: contact(Unreachable, 2), want: Fitness{Verdict: No, Defect: NotConnecting}},
		"all brokers are unreachable":    {stage: contact(Unreachable, 1, 2, 3), want: unknown},
		"it rejects kstate":              {stage: contact(Rejected, 2), want: Fitness{Verdict: No, Defect: NotConnecting}},
		"all brokers reject kstate":      {stage: contact(Rejected, 1, 2, 3), want: unknown},
		"a request timed out":            {stage: gap(AboutLogs, TimedOut), want: Fitness{Verdict: Undecided, Defect: TimingOut}},
		"it has not listed all leaders":  {stage: gap(AboutLeaders, "not authorized"), want: unknown},
		"it has not listed all offsets":  {stage: gap(AboutOffsets, "not authorized"), want: unknown},
		"it has not listed its settings": {stage: gap(AboutSettings, "not authorized"), want: Fitness{Verdict: Yes}},
		"it is shutting down":            {stage: shutsDown, want: Fitness{Verdict: No, Defect: Stopping}},
		"it may be shutting down": {want: Fitness{Verdict: No, Defect: Stopping}, stage: func(b *backlogTree) {
			shutsDown(b)
			b.answer(2).Dirs = nil
			b.lead("t", 1, "1")
			b.lead("u", 1, "1")
		}},
		"connecting timed out": {want: Fitness{Verdict: Undecided, Defect: TimingOut}, stage: func(b *backlogTree) {
			b.answer(2).Contact = Unreachable
			b.answer(2).Err = TimedOut
		}},
		"its metadata is stale": {want: Fitness{Verdict: No, Defect: StaleMetadata}, stage: func(b *backlogTree) {
			b.answer(2).Stale = []ReportedPartition{{Observed: b.observed()}}
		}},
	} {
		wantFitness(t, name, staged(askAll, c.stage).MayLead(2), c.want)
	}
}

func TestReplicaMayLead(t *testing.T) {
	type stages = []func(*backlogTree)
	stalls := func(b *backlogTree) { b.reportStall(2) }
	unserved := func(b *backlogTree) { b.answer(2).Logs["t"][0].Unserved = true }
	disputed := (*backlogTree).reportDispute
	isrShrinks := func(b *backlogTree) { b.lead("t", 1, "1,3") }
	fit := Fitness{Verdict: Yes}

	for name, c := range map[string]struct {
		stages stages
		want   Fitness // of the replica on broker 2
	}{
		"it is healthy":                  {want: fit},
		"it is not fetching":             {stages: stages{stalls}, want: Fitness{Verdict: No, Defect: NotFetching}},
		"another one is not fetching":    {stages: stages{func(b *backlogTree) { b.reportStall(3) }}, want: fit},
		"the stall is outdated":          {stages: stages{stalls, isrShrinks}, want: fit},
		"its broker has restarted since": {stages: stages{stalls, func(b *backlogTree) { b.register(2, "a") }}, want: Fitness{Verdict: Undecided}},
		"the partition is disputed":      {stages: stages{disputed}, want: Fitness{Verdict: No, Defect: Disputed}},
		"the dispute is outdated":        {stages: stages{disputed, isrShrinks}, want: fit},
		"its log is not served":          {stages: stages{unserved}, want: Fitness{Verdict: No, Defect: NotServing}},
		"the partition is offline":       {stages: stages{unserved, func(b *backlogTree) { b.lead("t", model.NoLeader, "1") }}, want: fit},
		"the log is a stray":             {stages: stages{unserved, func(b *backlogTree) { b.assign("t", `"0":[1,3]`) }}, want: fit},
		"the topic is gone":              {stages: stages{unserved, func(b *backlogTree) { b.Znodes.Remove(model.TopicPath("t")) }}, want: fit},
		"its broker's defect comes first": {stages: stages{stalls, func(b *backlogTree) { b.answer(2).Contact = Silent }},
			want: Fitness{Verdict: No, Defect: NotAnswering}},
	} {
		wantFitness(t, name, staged(append(stages{askAll}, c.stages...)...).ReplicaMayLead(t0, 2), c.want)
	}
}

func TestUnfitReplicasOmitsTheDefectsOfWholeBrokers(t *testing.T) {
	s := staged(askAll, func(b *backlogTree) {
		b.reportDispute()
		b.answer(3).Contact = Silent
	})

	got := s.UnfitReplicas()

	equal(t, "the number of unfit replicas", len(got), 2)
	for _, id := range []int32{1, 2} {
		equal(t, "the objection", got[model.Replica{TopicPartition: t0, Broker: id}], WhyDisputed)
	}
}
