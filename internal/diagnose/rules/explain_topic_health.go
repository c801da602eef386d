package rules

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/util/term"
	"kstate/model"
)

// This file explains a topic that nobody deletes. Partitions that have the same trouble for the same reason share
// a cause.

// topicHealth explains the health of a topic that isn't being deleted.
func (e *explainer) topicHealth(name string) opening {
	e.State = NotDeleting
	e.addTopicFact(name)
	afterword := e.noteCreation(name)
	if e.flaggedOff() {
		e.Facts = append(e.Facts, e.deletionFlagEvidence())
	}
	for _, x := range e.markerAccessCauses() { // somebody may wonder why the request is not there
		e.Facts = append(e.Facts, e.at(model.DeleteTopicsPath, x.Subject+"; "+x.Evidence[0].Says, ""))
	}
	if why := e.unreadableTopic(name); why != "" {
		return e.brokenTopic(name, why)
	}
	o := e.leadersOf(name)
	o.afterword = afterword
	e.Causes = append(e.Causes, e.droppedRequestCauses(name)...)
	if e.view.TopicsIneligibleForDeletion.Has(name) {
		e.Causes = append(e.Causes, model.Cause{What: TopicMarkedIneligible, Subject: "it cannot be deleted right away: the controller still remembers failing to delete an earlier topic with this name",
			Evidence: []model.Evidence{remembers("%s is in topicsIneligibleForDeletion", name)}, Resumes: e.hints(moveController())})
	}
	return o
}

// leadersOf returns an opening statement that says whether all of a topic's partitions have
// leaders. It adds causes for the partitions that don't.
func (e *explainer) leadersOf(name string) opening {
	var offline, unseen []int32
	t := e.view.Topic(name)
	for n, p := range t.Partitions() {
		switch {
		case e.stateReadError(model.TP(name, n), p) != "":
			unseen = append(unseen, n)
		case p.State != model.OnlinePartition:
			offline = append(offline, n)
		}
	}
	switch {
	case len(offline) > 0:
		causes := e.causesByReason(t, offline, e.offlineTrouble())
		e.Causes = append(e.Causes, causes...)
		return unwell("%s", causes[0].Subject)
	case len(unseen) > 0:
		return undecided("Cannot tell whether %s has a leader for %d of %s: %s", name, len(unseen), model.Plural(t.PartitionCount(), "partition"),
			e.stateReadError(model.TP(name, unseen[0]), t.Partition(unseen[0])))
	case t == nil || t.PartitionCount() == 0:
		return well("%s is not being deleted", name)
	}
	o := well("%s has a leader for every partition", name)
	o.flawless = name + " is healthy"
	return o
}

// A trouble describes how to report one kind of problem that can affect many partitions of a topic.
type trouble struct {
	kind Kind
	// one and several are formats for the partitions and their reason. rest is for those with various reasons.
	one, several, rest string
	reason             func(model.TopicPartition, *model.Partition) string
	// explain gives a cause the evidence of its first partition, and what blocks that.
	explain func(model.TopicPartition, *model.Partition, *model.Cause)
}

func (e *explainer) offlineTrouble() trouble {
	return trouble{
		kind: OfflinePartition, one: "%s is offline: %s", several: "%s are offline. In each case, %s", rest: "%s are offline",
		reason: func(tp model.TopicPartition, p *model.Partition) string {
			if e.knownByState() {
				return e.leaderless(tp, p).Subject
			}
			word := e.rootWord(tp)
			return e.withOutages(word, e.whyNotOnline(tp, p, word), tp, p)
		},
		explain: func(tp model.TopicPartition, p *model.Partition, x *model.Cause) {
			*x = e.explainNotOnline(tp, p, e.rootWord(tp))
		},
	}
}

// knownByState reports whether partitions have to be explained from their state alone. This is the case for
// pasted tool output and KRaft clusters, where kstate can't reason about a ZooKeeper-mode controller.
func (e *explainer) knownByState() bool { return e.pasted() || e.view.KRaft }

func (e *explainer) refusalTrouble() trouble {
	return trouble{
		kind: UnderMinISR, one: "%s is rejecting acks=all writes: it %s", several: "%s are rejecting acks=all writes: each %s",
		rest: "%s are rejecting acks=all writes", reason: e.tooFewInSync, explain: e.explainUnderMinISR,
	}
}

func (e *explainer) replicationTrouble() trouble {
	return trouble{
		kind: UnderReplicated, one: "%s is under-replicated%s", several: "%s are under-replicated%s", rest: "%s are under-replicated",
		reason: func(tp model.TopicPartition, p *model.Partition) string {
			reasons, _ := e.outOfSyncReasons(tp, p)
			if e.mayBeMoving(tp, p) {
				return becauseClause(reasons) + ". It has more replicas than usual, so this may be a reassignment"
			}
			return becauseClause(reasons)
		},
		explain: e.explainUnderReplicated,
	}
}

// isOutageOfTopic reports whether x says that some of a topic's partitions are under-replicated or rejecting
// writes. Such a cause names the topic, so its text can replace the explanation's opening statement.
func isOutageOfTopic(x *model.Cause) bool {
	return x.Partitions != nil && slices.Contains([]Kind{UnderMinISR, UnderReplicated}, Kind(x.What))
}

// partitionCauses summarizes partition findings as one or more causes. The findings must all be of
// the same kind and belong to the topic being explained.
func (e *explainer) partitionCauses(same []*model.Finding) []model.Cause {
	var numbers []int32
	for _, f := range same {
		numbers = append(numbers, partitionOf(f).Partition)
	}
	slices.Sort(numbers)
	t := e.view.Topic(e.Subject.Topic)
	switch first := same[0]; {
	case awaitsController(first):
	case first.Is(OfflinePartition): // of a paste: leadersOf has those of other sources
		return e.causesByReason(t, numbers, e.offlineTrouble())
	case first.Is(UnderMinISR):
		return e.causesByReason(t, numbers, e.refusalTrouble())
	case first.Is(UnderReplicated):
		causes := e.causesByReason(t, numbers, e.replicationTrouble())
		for i := range causes {
			causes[i].Implied = e.allRefuse(t, causes[i].Partitions)
		}
		return causes
	}
	x := e.summaryCause(same)
	x.Partitions, x.Resumes = numbers, nil // the findings have the remedies
	root := same[0].Because
	isDown := slices.ContainsFunc(e.downBrokers(), func(id int32) bool { return because(id) == root })
	if isDown && !e.knownByState() && !slices.ContainsFunc(same, func(f *model.Finding) bool { return f.Because != root }) {
		x.BlockedBy = []string{root}
	}
	return []model.Cause{x}
}

// allRefuse reports whether all the given partitions have too few in-sync replicas to accept
// acks=all writes.
func (e *explainer) allRefuse(t *model.Topic, numbers []int32) bool {
	return !slices.ContainsFunc(numbers, func(n int32) bool {
		return e.obstacle(model.TP(t.Name, n), t.Partition(n)) != state.TooFewInSync
	})
}

// A sharedReason is a group of partitions in one topic that have the same problem for the same reason.
type sharedReason struct {
	reason  string
	numbers []int32
}

// causesByReason groups the given partitions by the reason for their problem. It returns one cause
// for each of the largest groups. Any remaining partitions share a final cause.
func (e *explainer) causesByReason(t *model.Topic, numbers []int32, what trouble) (causes []model.Cause) {
	groups := groupByReason(t, numbers, what)
	shown := len(groups)
	if shown > FewLines+1 {
		shown = FewLines
	}
	for _, g := range groups[:shown] {
		x := e.causeOfPartitions(t, g.numbers, what)
		x.Subject = fmt.Sprintf(byNumber(g.numbers, what.one, what.several), someOf(t, g.numbers), g.reason)
		causes = append(causes, x)
	}
	var rest []int32
	for _, g := range groups[shown:] {
		rest = append(rest, g.numbers...)
	}
	if rest == nil {
		return causes
	}
	slices.Sort(rest)
	x := e.causeOfPartitions(t, rest, what)
	x.Subject = fmt.Sprintf(what.rest, someOf(t, rest)) + fmt.Sprintf(" for %d other reasons", len(groups)-shown)
	x.BlockedBy, x.Resumes = nil, seePartition(model.TP(t.Name, rest[0]))
	return append(causes, x)
}

// groupByReason groups the given partitions by the reason for their problem, largest group first.
func groupByReason(t *model.Topic, numbers []int32, what trouble) (groups []sharedReason) {
	at := map[string]int{}
	for _, n := range numbers {
		reason := what.reason(model.TP(t.Name, n), t.Partition(n))
		if _, seen := at[reason]; !seen {
			at[reason] = len(groups)
			groups = append(groups, sharedReason{reason: reason})
		}
		groups[at[reason]].numbers = append(groups[at[reason]].numbers, n)
	}
	slices.SortStableFunc(groups, func(a, b sharedReason) int { return cmp.Compare(len(b.numbers), len(a.numbers)) })
	return groups
}

// causeOfPartitions returns a cause with evidence for the given partitions of t. The caller must
// set its Subject text.
func (e *explainer) causeOfPartitions(t *model.Topic, numbers []int32, what trouble) (x model.Cause) {
	if first := model.TP(t.Name, numbers[0]); e.knownByState() {
		x.Evidence = []model.Evidence{e.stateEvidence(first)}
	} else {
		what.explain(first, t.Partition(first.Partition), &x)
	}
	x.What, x.Partitions, x.Holds = string(what.kind), numbers, what.kind == OfflinePartition
	for _, n := range term.First(numbers, FewLines)[1:] {
		x.Evidence = append(x.Evidence, e.stateEvidence(model.TP(t.Name, n)))
	}
	return x
}

// someOf returns a noun phrase for the given partitions of t, such as "orders-0" or "2 of 6
// partitions in orders (0,3)".
func someOf(t *model.Topic, numbers []int32) string {
	switch len(numbers) {
	case 1:
		return model.TP(t.Name, numbers[0]).String()
	case t.PartitionCount():
		return fmt.Sprintf("%d of %[1]d partitions in %s", len(numbers), t.Name)
	}
	return fmt.Sprintf("%d of %d partitions in %s (%s)", len(numbers), t.PartitionCount(), t.Name, model.FirstOf(numbers, numbersShown, ","))
}

// youngTopic is the age up to which a topic's creation may be news to whoever asks about it.
const youngTopic = 10 * time.Minute

// noteCreation adds the topic's creation time to the explanation. This helps a user who deleted the
// topic but finds that it still exists. In a single snapshot, the creation time is the only sign
// that the topic was recreated. If the topic is recent, noteCreation returns text to append to the
// answer. Otherwise it returns "".
func (e *explainer) noteCreation(name string) (afterword string) {
	if e.facts.Created == nil || First(e.Problems, TopicRecreated) != nil || e.znodes.DeletionWasDropped(name) {
		return ""
	}
	at := e.facts.Created(model.TopicPath(name))
	if at <= 0 {
		return ""
	}
	created := "created " + time.UnixMilli(at).Format(time.DateTime)
	age, known := e.znodes.Age(at)
	if !known || age > youngTopic {
		e.addBackground(e.at(model.TopicPath(name), created+"; if you deleted it before that, "+e.whoRecreates(), ""))
		return ""
	}
	e.addBackground(e.at(model.TopicPath(name), created, ""))
	return fmt.Sprintf(". It was created %s ago. If you deleted it before that, %s", age.Round(time.Second), e.whoRecreates())
}

// whoRecreates returns a clause that says what probably recreated a deleted topic and how to
// prevent that, depending on auto.create.topics.enable.
func (e *explainer) whoRecreates() string {
	switch on, known := e.given().Switch(config.AutoCreateTopics); {
	case !known:
		return "it was recreated. With " + config.AutoCreateTopics + ", any client that uses the topic recreates it, so stop its clients first"
	case on:
		return "a client probably recreated it (" + config.AutoCreateTopics + " is true), so stop its clients first"
	}
	return "some program recreated it (" + config.AutoCreateTopics + " is false), so stop that program first"
}

// coordinatorCauses returns a cause naming the clients that have no coordinator while tp is offline.
// It returns nil unless tp belongs to one of Kafka's internal topics.
func (e *explainer) coordinatorCauses(tp model.TopicPartition) []model.Cause {
	own, internal := internalTopics[tp.Topic]
	if !internal {
		return nil
	}
	return []model.Cause{{What: string(CoordinatorUnavailable), Evidence: []model.Evidence{e.stateEvidence(tp)},
		Subject: fmt.Sprintf("the %ss that map to this partition have no coordinator and %s", own.client, own.stalled)}}
}

// absentInternalTopic explains why one of Kafka's internal topics doesn't exist.
// Kafka: DefaultAutoTopicCreationManager.creatableTopic.
func (e *explainer) absentInternalTopic(name string) opening {
	own, up := internalTopics[name], len(e.view.Live())
	e.State = NotDeleting
	words := fmt.Sprintf("There is no topic %s. Kafka creates it for the first %s", name, own.client)
	e.addTopicFact(name)
	if need, known := e.internalFactor(name); !known && up < need {
		e.NotKnown = append(e.NotKnown, own.factor+": pass --properties or --override "+own.factor+"=N")
		return undecided("%s, unless %s is greater than the number of live brokers (%d). With the default of %d, no %s can start", words, own.factor, up, need, own.client)
	}
	return well("%s", words)
}
