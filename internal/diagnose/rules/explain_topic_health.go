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

// This file explains a topic that isn't being deleted. A topic may have thousands of partitions, so
// those that have the same problem for the same reason share one cause, as in "2 of 6 partitions in
// orders (0,3) are under-replicated, because broker 2 is down".

// topicHealth explains the health of a topic that isn't being deleted.
func (e *explainer) topicHealth(name string) opening {
	e.State = NotDeleting
	e.addTopicFact(name)
	recreationHint := e.addCreationTime(name)

	// The user may have tried to delete the topic, so show anything that would have stopped the request.
	if e.deletionFlaggedOff() {
		e.Facts = append(e.Facts, e.deletionFlagEvidence())
	}
	for _, cause := range e.markerAccessCauses() {
		e.Facts = append(e.Facts, e.citeZnode(model.DeleteTopicsPath, cause.Subject+"; "+cause.Evidence[0].Says, ""))
	}

	if why := e.unreadableTopic(name); why != "" {
		return e.brokenTopic(name, why)
	}
	statement := e.topicAvailability(name)
	statement.afterword = recreationHint

	// Also warn of anything that would hinder a future deletion.
	e.Causes = append(e.Causes, e.droppedRequestCauses(name)...)
	if e.view.TopicsIneligibleForDeletion.Has(name) {
		e.Causes = append(e.Causes, model.Cause{
			What: TopicMarkedIneligible,
			Subject: "it cannot be deleted right away: " +
				"the controller still remembers failing to delete an earlier topic with this name",
			Evidence: []model.Evidence{memoryEvidence("%s is in topicsIneligibleForDeletion", name)},
			Resumes:  e.hints(moveController()),
		})
	}
	return statement
}

// topicAvailability returns an opening statement that says whether all of a topic's partitions have
// leaders. It adds causes for the partitions that don't.
func (e *explainer) topicAvailability(name string) opening {
	t := e.view.Topic(name)
	var offline, unread []int32
	for n, p := range t.Partitions() {
		switch {
		case e.stateReadError(model.TP(name, n), p) != "":
			unread = append(unread, n)
		case p.State != model.OnlinePartition:
			offline = append(offline, n)
		}
	}

	switch {
	case len(offline) > 0:
		causes := e.causesByReason(t, offline, e.offlineProblem())
		e.Causes = append(e.Causes, causes...)
		return unwell("%s", causes[0].Subject)
	case len(unread) > 0:
		readErr := e.stateReadError(model.TP(name, unread[0]), t.Partition(unread[0]))
		return undecided("Cannot tell whether %s has a leader for %d of %s: %s",
			name, len(unread), model.Plural(t.PartitionCount(), "partition"), readErr)
	case t == nil || t.PartitionCount() == 0:
		return well("%s is not being deleted", name)
	}

	statement := well("%s has a leader for every partition", name)
	statement.wordsIfFlawless = name + " is healthy"
	return statement
}

// A partitionProblem describes how to report one kind of problem that can affect many partitions of a topic.
type partitionProblem struct {
	kind Kind

	formatOne   string // takes one partition and its reason
	formatMany  string // takes several partitions and their common reason
	formatMixed string // takes only the partitions, whose reasons differ

	// reason returns the text by which partitions are grouped.
	reason func(model.TopicPartition, *model.Partition) string
	// explain fills in a group's cause with the evidence and blockers of its first partition.
	explain func(model.TopicPartition, *model.Partition, *model.Cause)
}

func (e *explainer) offlineProblem() partitionProblem {
	return partitionProblem{
		kind:        OfflinePartition,
		formatOne:   "%s is offline: %s",
		formatMany:  "%s are offline. In each case, %s",
		formatMixed: "%s are offline",
		reason:      e.offlinePartitionReason,
		explain: func(tp model.TopicPartition, p *model.Partition, cause *model.Cause) {
			*cause = e.explainNotOnline(tp, p, e.rootKeyword(tp))
		},
	}
}

// offlinePartitionReason describes the most fundamental reason why a partition is offline.
func (e *explainer) offlinePartitionReason(tp model.TopicPartition, p *model.Partition) string {
	if e.knownByState() {
		return e.leaderlessCause(tp, p).Subject
	}
	keyword := e.rootKeyword(tp)
	return e.withOutages(keyword, e.whyNotOnline(tp, p, keyword), tp, p)
}

// knownByState reports whether partitions have to be explained from their state alone. This is the case for
// pasted tool output and KRaft clusters, where kstate can't reason about a ZooKeeper-mode controller.
func (e *explainer) knownByState() bool { return e.pasted() || e.view.KRaft }

func (e *explainer) underMinISRProblem() partitionProblem {
	return partitionProblem{
		kind:        UnderMinISR,
		formatOne:   "%s is rejecting acks=all writes: it %s",
		formatMany:  "%s are rejecting acks=all writes: each %s",
		formatMixed: "%s are rejecting acks=all writes",
		reason:      e.tooFewInSync,
		explain:     e.explainUnderMinISR,
	}
}

func (e *explainer) underReplicatedProblem() partitionProblem {
	return partitionProblem{
		kind:        UnderReplicated,
		formatOne:   "%s is under-replicated%s",
		formatMany:  "%s are under-replicated%s",
		formatMixed: "%s are under-replicated",
		reason:      e.underReplicatedReason,
		explain:     e.explainUnderReplicated,
	}
}

// underReplicatedReason returns a ", because ..." clause that says why a partition is under-replicated.
func (e *explainer) underReplicatedReason(tp model.TopicPartition, p *model.Partition) string {
	reasons, _ := e.outOfSyncReasons(tp, p)
	clause := becauseClause(reasons)
	if e.mayBeMoving(tp, p) {
		clause += ". It has more replicas than usual, so this may be a reassignment"
	}
	return clause
}

// isTopicReplicationCause reports whether the cause says that some of a topic's partitions are under-replicated or
// rejecting writes. Such a cause names the topic, so its text can replace the explanation's opening statement.
func isTopicReplicationCause(cause *model.Cause) bool {
	kind := Kind(cause.What)
	return cause.Partitions != nil && (kind == UnderMinISR || kind == UnderReplicated)
}

// partitionCauses summarizes partition findings as one or more causes. The findings must all be of
// the same kind and belong to the topic being explained.
func (e *explainer) partitionCauses(findings []*model.Finding) []model.Cause {
	var numbers []int32
	for _, f := range findings {
		numbers = append(numbers, partitionOf(f).Partition)
	}
	slices.Sort(numbers)

	// Three kinds of problem are broken down by reason, unless the controller is about to resolve them.
	t := e.view.Topic(e.Subject.Topic)
	first := findings[0]
	if !awaitsController(first) {
		switch KindOf(first) {
		case OfflinePartition:
			// This is for pasted tool output. For other sources, topicAvailability has added these causes.
			return e.causesByReason(t, numbers, e.offlineProblem())
		case UnderMinISR:
			return e.causesByReason(t, numbers, e.underMinISRProblem())
		case UnderReplicated:
			causes := e.causesByReason(t, numbers, e.underReplicatedProblem())
			for i := range causes {
				causes[i].Implied = e.allUnderMinISR(t, causes[i].Partitions)
			}
			return causes
		}
	}

	cause := e.summaryCause(findings)
	cause.Partitions = numbers
	cause.Resumes = nil // the findings supply the remedies

	// If all the findings are due to the same dead broker, name it as the blocker.
	root := first.Because
	rootIsDeadBroker := slices.ContainsFunc(e.downBrokers(), func(id int32) bool { return downBrokerRoot(id) == root })
	hasOtherRoot := func(f *model.Finding) bool { return f.Because != root }
	if rootIsDeadBroker && !e.knownByState() && !slices.ContainsFunc(findings, hasOtherRoot) {
		cause.BlockedBy = []string{root}
	}
	return []model.Cause{cause}
}

// allUnderMinISR reports whether all the given partitions have too few in-sync replicas to accept
// acks=all writes.
func (e *explainer) allUnderMinISR(t *model.Topic, numbers []int32) bool {
	for _, n := range numbers {
		if e.writeObstacle(model.TP(t.Name, n), t.Partition(n)) != state.TooFewInSync {
			return false
		}
	}
	return true
}

// A reasonGroup is a group of partitions in one topic that have the same problem for the same reason.
type reasonGroup struct {
	reason  string
	numbers []int32
}

// causesByReason groups the given partitions by the reason for their problem. It returns one cause
// for each of the largest groups. Any remaining partitions share a final cause.
func (e *explainer) causesByReason(t *model.Topic, numbers []int32, problem partitionProblem) (causes []model.Cause) {
	groups := groupByReason(t, numbers, problem)

	// A single remaining group takes no more space than a summary of it would.
	shown := len(groups)
	if shown > FewLines+1 {
		shown = FewLines
	}
	for _, g := range groups[:shown] {
		cause := e.causeOfPartitions(t, g.numbers, problem)
		format := singularOrPlural(g.numbers, problem.formatOne, problem.formatMany)
		cause.Subject = fmt.Sprintf(format, topicPartitionsPhrase(t, g.numbers), g.reason)
		causes = append(causes, cause)
	}

	var rest []int32
	for _, g := range groups[shown:] {
		rest = append(rest, g.numbers...)
	}
	if rest == nil {
		return causes
	}
	slices.Sort(rest)

	cause := e.causeOfPartitions(t, rest, problem)
	cause.Subject = fmt.Sprintf(problem.formatMixed, topicPartitionsPhrase(t, rest))
	cause.Subject += fmt.Sprintf(" for %d other reasons", len(groups)-shown)
	cause.BlockedBy = nil // the first partition's blockers don't apply to the others
	cause.Resumes = seePartition(model.TP(t.Name, rest[0]))
	return append(causes, cause)
}

// groupByReason groups the given partitions by the reason for their problem, largest group first.
func groupByReason(t *model.Topic, numbers []int32, problem partitionProblem) (groups []reasonGroup) {
	indexOf := map[string]int{}
	for _, n := range numbers {
		reason := problem.reason(model.TP(t.Name, n), t.Partition(n))
		i, ok := indexOf[reason]
		if !ok {
			i = len(groups)
			indexOf[reason] = i
			groups = append(groups, reasonGroup{reason: reason})
		}
		groups[i].numbers = append(groups[i].numbers, n)
	}

	slices.SortStableFunc(groups, func(a, b reasonGroup) int { return cmp.Compare(len(b.numbers), len(a.numbers)) })
	return groups
}

// causeOfPartitions returns a cause with evidence for the given partitions of t. The caller must
// set its Subject text.
func (e *explainer) causeOfPartitions(t *model.Topic, numbers []int32, problem partitionProblem) model.Cause {
	var cause model.Cause
	first := model.TP(t.Name, numbers[0])
	if e.knownByState() {
		cause.Evidence = []model.Evidence{e.stateEvidence(first)}
	} else {
		problem.explain(first, t.Partition(first.Partition), &cause)
	}

	cause.What = string(problem.kind)
	cause.Holds = problem.kind == OfflinePartition
	cause.Partitions = numbers

	// For the next few partitions, cite only the state znode.
	for _, n := range term.First(numbers, FewLines)[1:] {
		cause.Evidence = append(cause.Evidence, e.stateEvidence(model.TP(t.Name, n)))
	}
	return cause
}

// topicPartitionsPhrase returns a noun phrase for the given partitions of t, such as "orders-0" or
// "2 of 6 partitions in orders (0,3)".
func topicPartitionsPhrase(t *model.Topic, numbers []int32) string {
	if len(numbers) == 1 {
		return model.TP(t.Name, numbers[0]).String()
	}

	phrase := fmt.Sprintf("%d of %d partitions in %s", len(numbers), t.PartitionCount(), t.Name)
	if len(numbers) == t.PartitionCount() {
		return phrase
	}
	return phrase + " (" + model.FirstOf(numbers, maxItemsShown, ",") + ")"
}

// recentTopicAge is the age up to which a topic's creation may be news to the user.
const recentTopicAge = 10 * time.Minute

// addCreationTime adds the topic's creation time to the explanation. This helps a user who deleted the
// topic but finds that it still exists. In a single snapshot, the creation time is the only sign
// that the topic was recreated. If the topic is recent, addCreationTime returns text to append to the
// answer. Otherwise it returns "".
func (e *explainer) addCreationTime(name string) (recreationHint string) {
	if e.facts.Created == nil || First(e.Problems, TopicRecreated) != nil || e.znodes.DeletionWasDropped(name) {
		return ""
	}
	path := model.TopicPath(name)
	createdMillis := e.facts.Created(path)
	if createdMillis <= 0 {
		return ""
	}

	created := "created " + time.UnixMilli(createdMillis).Format(time.DateTime)
	age, ageKnown := e.znodes.Age(createdMillis)
	if !ageKnown || age > recentTopicAge {
		e.addBackground(e.citeZnode(path, created+"; if you deleted it before that, "+e.whoRecreates(), ""))
		return ""
	}
	e.addBackground(e.citeZnode(path, created, ""))
	return fmt.Sprintf(". It was created %s ago. If you deleted it before that, %s",
		age.Round(time.Second), e.whoRecreates())
}

// whoRecreates returns a clause that says what probably recreated a deleted topic and how to
// prevent that, depending on auto.create.topics.enable.
func (e *explainer) whoRecreates() string {
	autoCreate, known := e.brokerConfigs().Switch(config.AutoCreateTopics)
	switch {
	case !known:
		return "it was recreated. With " + config.AutoCreateTopics +
			", any client that uses the topic recreates it, so stop its clients first"
	case autoCreate:
		return "a client probably recreated it (" + config.AutoCreateTopics + " is true), so stop its clients first"
	}
	return "some program recreated it (" + config.AutoCreateTopics + " is false), so stop that program first"
}

// coordinatorCauses returns a cause naming the clients that have no coordinator while tp is offline.
// It returns nil unless tp belongs to one of Kafka's internal topics.
func (e *explainer) coordinatorCauses(tp model.TopicPartition) []model.Cause {
	internal, ok := internalTopics[tp.Topic]
	if !ok {
		return nil
	}
	return []model.Cause{{
		What: string(CoordinatorUnavailable),
		Subject: fmt.Sprintf("the %ss that map to this partition have no coordinator and %s",
			internal.client, internal.stalled),
		Evidence: []model.Evidence{e.stateEvidence(tp)},
	}}
}

// absentInternalTopic explains why one of Kafka's internal topics doesn't exist.
// Kafka: DefaultAutoTopicCreationManager.creatableTopic.
func (e *explainer) absentInternalTopic(name string) opening {
	e.State = NotDeleting
	e.addTopicFact(name)

	internal := internalTopics[name]
	text := fmt.Sprintf("There is no topic %s. Kafka creates it for the first %s", name, internal.client)

	// Kafka won't create the topic while there are fewer live brokers than its replication factor.
	liveBrokers := len(e.view.Live())
	factor, factorKnown := e.internalFactor(name)
	if !factorKnown && liveBrokers < factor {
		setting := internal.factor
		e.NotKnown = append(e.NotKnown, setting+": pass --properties or --override "+setting+"=N")
		return undecided("%s, unless %s is greater than the number of live brokers (%d). "+
			"With the default of %d, no %s can start", text, setting, liveBrokers, factor, internal.client)
	}
	return well("%s", text)
}
