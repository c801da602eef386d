package ui

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kstate/model"
)

// episodeTitle says what has caused an episode.
func episodeTitle(e *model.Episode) string {
	text := "changes"
	switch {
	case e.Input != nil && e.Last > e.First:
		text = e.Input.String() + ", and " + model.Plural(e.Last-e.First, "more change")
	case e.Input != nil:
		text = e.Input.String()
	case e.Event != nil:
		text = eventTitle(e)
	}
	return marked(text, e.Inferred)
}

func eventTitle(e *model.Episode) string {
	switch ev := e.Event.(type) {
	case *model.Startup, *model.Reelect, *model.RegisterBrokerAndReelect:
		return "election of the controller"
	case *model.Expire:
		return "the controller's session expired"
	case *model.BrokerChange:
		return brokerChange(e)
	case *model.TopicChange:
		return "the list of topics changed"
	case *model.PartitionModifications:
		return "the partitions of " + ev.Topic + " changed"
	case *model.TopicDeletion:
		return deletionRequest(e)
	case *model.TopicDeletionStopReplicaResponseReceived:
		return deletionAnswer(ev)
	case *model.ControlledShutdownEvent:
		return "broker " + itoa(ev.Request.BrokerID) + " wants to shut down"
	case *model.AlterPartitionReceived:
		return "broker " + itoa(ev.Request.BrokerID) + " asked to change " + model.Plural(len(ev.Request.Partitions), "ISR")
	case *model.ApiPartitionReassignment, *model.ZkPartitionReassignment:
		return "a reassignment was requested"
	case *model.ReplicaLeaderElection:
		return "an election was requested"
	case *model.OperatorElection:
		return ev.Strategy.String() + " election"
	case *model.AutoPreferredReplicaLeaderElection:
		return "the balancer checked the leaders"
	case *model.LogDirEventNotification:
		return "a broker reported a failed log directory"
	}
	return e.Event.String()
}

func brokerChange(e *model.Episode) string {
	var parts []string
	for _, x := range e.Effects {
		if link, ok := x.Step.(*model.Link); ok {
			parts = append(parts, brokersText(x.Brokers)+map[bool]string{true: " came up", false: " went away"}[link.Up])
		}
	}
	return cmp.Or(strings.Join(parts, ", "), "the list of brokers changed")
}

// deletionRequest names the topics that the event has queued. It also comes when a request is removed.
func deletionRequest(e *model.Episode) string {
	for _, x := range e.Effects {
		if mark, ok := x.Step.(*model.Mark); ok && mark.On && mark.Set == model.ToBeDeleted {
			if x.Count > 1 {
				return "deletion of " + model.Plural(x.Count, "topic") + " requested"
			}
			return "deletion of " + shortMiddle(mark.Topic, nameInLine) + " requested"
		}
	}
	return "the list of deletions changed"
}

// deletionAnswer counts as the controller does: an error of the whole request fails every replica.
func deletionAnswer(ev *model.TopicDeletionStopReplicaResponseReceived) string {
	failed := 0
	for _, p := range ev.Partitions {
		if ev.Error != model.ErrNone || p.Error != model.ErrNone {
			failed++
		}
	}
	if failed > 0 {
		return "broker " + itoa(ev.Broker) + " failed to delete " + model.Plural(failed, "replica")
	}
	return "broker " + itoa(ev.Broker) + " deleted " + model.Plural(len(ev.Partitions), "replica")
}

func brokersText(ids []int32) string {
	if len(ids) == 1 {
		return "broker " + itoa(ids[0])
	}
	return "brokers " + model.FirstOf(ids, 8, ",")
}

// nameInLine is the width of a name that shares its line with what is said about it.
const nameInLine = 28

// effectLines has a line for each effect: what happened, then why it did to the first subject. Writes
// and requests share the last line.
func effectLines(e *model.Episode) (out []line) {
	var io []string
	for i := range e.Effects {
		x := &e.Effects[i]
		switch s := x.Step.(type) {
		case *model.Link:
		case *model.Call:
			io = slices.Insert(io, 0, model.Plural(x.Count, "write")+" to ZooKeeper")
		case *model.Send:
			io = append(io, model.Plural(x.Count, "request")+" to "+brokersText(x.Brokers))
		default:
			name, what, why := stepParts(s)
			name = shortMiddle(name, nameInLine)
			if x.Count > 1 {
				name += " and " + itoa(x.Count-1) + " more"
			}
			if move, ok := s.(*model.MoveReplica); ok && move.From == model.OnlineReplica && move.To == model.OnlineReplica {
				name, what = model.Plural(x.Count, "replica"), "confirmed online"
			}
			st := plain
			if model.IsBadStep(s) {
				st = warn
			}
			out = append(out, line{{st, name + " " + what}, {faint, "  " + why}})
		}
	}
	if io != nil {
		out = append(out, line{{faint, strings.Join(io, ", ")}})
	}
	return out
}

// stepParts says a step in few words: its subject, what happens to that, and why. what is empty if
// the step has no such form.
func stepParts(s model.Step) (name, what, why string) {
	switch s := s.(type) {
	case *model.MovePartition:
		return s.TopicPartition.String(), edgeText(s.From, s.To), s.Reason
	case *model.MoveReplica:
		return s.Replica.String(), edgeText(s.From, s.To), s.Reason
	case *model.RefusePartition:
		return s.TopicPartition.String(), "can't go " + edgeText(s.From, s.To), s.Reason
	case *model.RefuseReplica:
		return s.Replica.String(), "can't go " + edgeText(s.From, s.To), s.Reason
	case *model.Elect:
		switch v := &s.Verdict; {
		case v.Leader == model.NoLeader:
			return s.TopicPartition.String(), "found no leader", v.Why
		case v.Unclean:
			what = "UNCLEAN: "
		}
		return s.TopicPartition.String(), what + "elected a leader", s.TopicPartition.String() + ": broker " + itoa(s.Verdict.Leader)
	case *model.Mark:
		return s.Topic, map[bool]string{true: "into ", false: "out of "}[s.On] + s.Set.String(), s.Reason
	case *model.Log:
		return s.Level.String(), s.Text, ""
	}
	return "", "", ""
}

var stateWords = strings.NewReplacer("Partition", "", "Replica", "")

// edgeText is "Online → Offline".
func edgeText(from, to fmt.Stringer) string {
	return stateWords.Replace(from.String() + " → " + to.String())
}
