package narration

import (
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// Consequence describes what the next step will write to ZooKeeper and send to brokers. It returns
// "" if there is nothing to add to NextSentence.
func (n *Narrator) Consequence() string {
	f := n.Frame
	if story.MustDrop(f) {
		return "Nothing from the step is written or sent; kstate will pause again"
	}
	step := n.NextStep()
	var p story.Phase
	if step.Phases <= 1 {
		p = n.NextPhase()
	}
	isComplete := !f.Mode.Beside() // not all that another controller does is seen
	switch {
	case step.Total == 0:
		return ""
	case step.Unknown != "":
		return "Unknown: " + step.Unknown
	case step.Writes != nil && step.Sends != nil:
		return step.writtenText(&p) + " and " + step.sentText()
	case step.Writes != nil:
		return step.writtenText(&p)
	case step.Sends != nil && step.Moves.Count == 0 && isComplete && !step.ReportsWrite:
		return "Sends " + step.requestKinds() + "; nothing is written"
	case step.Sends != nil && step.ErasesOffsets:
		return "Once brokers are notified, clients won't be able to read or write"
	case step.Sends != nil:
		return words.Capitalized(step.sentText())
	case p.Election != nil && p.Election.Elected() == 0:
		return noLeaderConsequence(p.Election)
	case p.Election != nil && !p.Rest && p.Election.Stage(f) >= story.Written: // Kafka logs an election after its write
		return "Already written to ZooKeeper"
	case isComplete && p.Member.From.Partition == model.OnlinePartition && f.Cluster().IsQueued(p.Topic):
		return "In-memory change only; no client impact yet"
	case isComplete && step.Moves.Count > 0 && step.ReportsWrite:
		return "In-memory change only, apart from the ISR reports"
	case isComplete && step.Moves.Count > 0:
		return "In-memory change only; nothing is written or sent"
	}
	return ""
}

// writtenText says what the step writes. p is its only phase, or zero.
func (s *ShownStep) writtenText(p *story.Phase) string {
	refused := slices.IndexFunc(s.Writes, story.Write.IsRejected)
	switch {
	case refused >= 0:
		return "Fails to write to ZooKeeper (" + s.Writes[refused].Failure.String() + ")"
	case p.Kind.Deleted:
		return "Completes the deletion"
	case !p.Writes && s.Phases == 1 && p.Moves():
		return "Writes " + s.WriteCount() + " for the next transitions"
	case !p.Writes:
		return words.Capitalized(s.WriteVerb()) + s.WriteCount()
	case p.Member.To.Replica != model.OfflineReplica || s.Unlisted > 0:
		return "Writes to ZooKeeper"
	case s.offlineWritesCache == "":
		s.offlineWritesCache = s.offlineWritesText()
	}
	return s.offlineWritesCache
}

// WriteVerb returns a verb for the step's ZooKeeper writes, such as "writes " or "deleted ". It
// ends in a space so that the result of WriteCount can be appended.
func (s *ShownStep) WriteVerb() string {
	if slices.ContainsFunc(s.Writes, func(w story.Write) bool { return w.Op.Kind != model.OpDelete }) {
		return s.Source.When.Of("wrote ", "writes ")
	}
	return s.Source.When.Of("deleted ", "deletes ")
}

// offlineWritesText says what the writes for offline replicas change. Kafka never removes an ISR's last member.
func (s *ShownStep) offlineWritesText() string {
	var leaders, shrunk int
	for _, w := range s.Writes {
		was, known, _ := model.DecodePartitionState(w.Op.Path, w.Before.Data)
		is, _, _ := model.DecodePartitionState(w.Op.Path, w.Op.Data)
		switch {
		case !known:
			return "Writes to ZooKeeper"
		case was.Leader != is.Leader:
			leaders++
		}
		if len(is.ISR) < len(was.ISR) {
			shrunk++
		}
	}
	switch {
	case leaders > 0 && shrunk > 0:
		return "Updates leader and ISR in ZooKeeper"
	case leaders > 0:
		return "Updates the leader in ZooKeeper"
	case shrunk == 0:
		return "Bumps the leader epoch in ZooKeeper"
	case len(s.Moves.Brokers) == 1:
		return "Drops " + words.BrokersText(s.Moves.Brokers) + " from " + model.Plural(shrunk, "ISR") + " in ZooKeeper"
	}
	return "Updates the ISR in ZooKeeper"
}

// sentText says the gravest of what the step's requests ask for.
func (s *ShownStep) sentText() string {
	switch {
	case slices.ContainsFunc(s.Sends, func(x story.Sends) bool { return x.Deletes }):
		return "tells brokers to delete logs"
	case slices.ContainsFunc(s.Sends, func(x story.Sends) bool { return x.Kind == model.StopReplicaKind }):
		return "stops replicas"
	}
	return s.notifiedBrokersText()
}

// notifiedBrokersText names the brokers that get a request in the step; empty if there are none.
func (s *ShownStep) notifiedBrokersText() string {
	var ids []int32
	for i := range s.Sends {
		ids = append(ids, s.Sends[i].Brokers...)
	}
	slices.Sort(ids)
	ids = slices.Compact(ids)
	if len(ids) == 0 {
		return ""
	}
	return "notifies " + words.BrokersText(ids)
}

func (s *ShownStep) requestKinds() string {
	var names []string
	for i := range s.Sends {
		names = append(names, RequestName(&s.Sends[i]).Text)
	}
	return model.FirstOf(names, len(names), " and ")
}

// RequestName returns the styled name of a request kind. For StopReplica it includes the delete
// flag, which distinguishes stopping a replica from deleting it.
func RequestName(s *story.Sends) span {
	switch {
	case s.Deletes:
		return span{bad, "StopReplica delete=true"}
	case s.Kind == model.StopReplicaKind:
		return span{strong, "StopReplica delete=false"}
	}
	return span{strong, s.Kind.String()}
}

func (s *ShownStep) SendsNote(f *model.Frame) string {
	switch {
	case s.Unknown != "":
		return "The rest is unknown: " + s.Unknown
	case s.Total == 0:
	case f.Mode.Beside():
		return "Only StopReplica is inferred for another controller"
	case s.Reports > 0:
		return "Also handles " + model.Plural(s.Reports, "ISR report")
	case s.Sends == nil:
		return "nothing"
	}
	return ""
}

// WriteCount formats the number of znodes that the step writes, such as "3 znodes". If there are
// too many znodes to track individually, it counts writes instead.
func (s *ShownStep) WriteCount() string {
	n := len(s.Writes)
	noun := "znode"
	if s.Unlisted > 0 {
		n = s.Unlisted
		noun = "change"
		for i := range s.Writes {
			n += s.Writes[i].Times
		}
	}
	rejected := s.UnlistedRejected
	for _, w := range s.Writes {
		if w.IsRejected() {
			rejected++
		}
	}
	if rejected > 0 {
		return itoa(n-rejected) + " of " + model.Plural(n, noun)
	}
	return model.Plural(n, noun)
}

// DeletedZnodes returns a sentence that lists the znodes that the step deletes, or "" if there are
// none. It omits partition znodes. The sentence begins with a space.
func (s *ShownStep) DeletedZnodes() string {
	var paths []string
	for _, w := range s.Writes {
		if w.Op.Kind == model.OpDelete && w.Failure == model.CodeOK && !story.IsBelowTopic(w.Op.Path) {
			paths = append(paths, w.Op.Path)
		}
	}
	if paths == nil {
		return ""
	}
	return s.Source.When.Of(" The last step deleted ", " The next step will delete ") + strings.Join(paths, ", ")
}
