package model

import (
	"fmt"
	"strings"
)

// This file formats each Step, an action of the controller, as one line for the log.

func (s *Begin) String() string { return "begin " + s.Event.Event.String() }

func (s *End) String() string {
	if s.Err != nil {
		return "end " + s.Event.Event.String() + ": " + s.Err.Error()
	}
	return "end " + s.Event.Event.String()
}

func (s *OpenBatch) String() string {
	if s.Target == "" {
		return "open batch " + s.Machine.String()
	}
	return fmt.Sprintf("open batch %s -> %s (%d)", s.Machine, s.Target, s.Subjects)
}

func (s *CloseBatch) String() string {
	return fmt.Sprintf("close batch %s: LeaderAndIsr to %d, UpdateMetadata to %d, StopReplica to %d brokers",
		s.Machine, s.LeaderAndIsr, s.UpdateMetadata, s.StopReplica)
}

func (s *Elect) String() string { return fmt.Sprintf("elect %s %s", s.TopicPartition, &s.Verdict) }

func (s *MovePartition) String() string {
	line := transitionLogLine("move partition "+s.TopicPartition.String(), s.From, s.To, s.Reason)
	if s.Assignment != nil {
		line += " with assigned replicas " + JoinIDs(s.Assignment.Replicas)
	}
	return line
}

func (s *MoveReplica) String() string {
	return transitionLogLine("move replica "+s.Replica.String(), s.From, s.To, s.Reason)
}

func (s *RefusePartition) String() string {
	action := refusalVerb(s.Invalid) + " partition " + s.TopicPartition.String()
	return transitionLogLine(action, s.From, s.To, s.Reason)
}

func (s *RefuseReplica) String() string {
	action := refusalVerb(s.Invalid) + " replica " + s.Replica.String()
	return transitionLogLine(action, s.From, s.To, s.Reason)
}

// refusalVerb returns "refuse" for an illegal transition and "fail" for one that was attempted.
func refusalVerb(illegal bool) string {
	if illegal {
		return "refuse"
	}
	return "fail"
}

// transitionLogLine returns a line such as "move replica orders-0@1 NewReplica -> OnlineReplica",
// followed by the reason in parentheses if there is one.
func transitionLogLine(action string, from, to fmt.Stringer, reason string) string {
	line := action + " " + from.String() + " -> " + to.String()
	if reason != "" {
		line += " (" + reason + ")"
	}
	return line
}

func (s *Mark) String() string {
	sign := "+"
	if !s.On {
		sign = "-"
	}
	return fmt.Sprintf("mark %s %s%s (%s)", s.Topic, sign, s.Set, s.Reason)
}

func (s *Log) String() string { return "log " + s.Logger + " " + s.Level.String() + " " + s.Text }

func (s *Watch) String() string {
	verb := "watch"
	if !s.On {
		verb = "unwatch"
	}

	target := "node"
	if s.Child {
		target = "children"
	}
	return fmt.Sprintf("%s %s %s", verb, target, s.Path)
}

// maxCallLineItems is the length of the longest list in a Call's log line. If the call has more
// operations than this, the last item is their total count.
const maxCallLineItems = 4

func (s *Call) String() string {
	var b strings.Builder
	b.WriteString("call ")

	abbreviate := len(s.Ops) > maxCallLineItems
	for i := range s.Ops {
		if abbreviate && i == maxCallLineItems-1 {
			fmt.Fprintf(&b, "; ... %d ops", len(s.Ops))
			break
		}
		if i > 0 {
			b.WriteString("; ")
		}
		b.WriteString(s.Ops[i].String())
	}

	if s.Atomic {
		b.WriteString(" (one transaction)")
	}
	return b.String()
}

// String returns the operation's kind and path, followed by the expected version if there is one.
func (o *Op) String() string {
	s := o.Kind.String() + " " + o.Path
	takesVersion := o.Kind == OpSet || o.Kind == OpDelete || o.Kind == OpCheck
	if takesVersion && o.Version != AnyVersion {
		s += fmt.Sprintf(" v%d", o.Version)
	}
	return s
}

func (s *Send) String() string { return fmt.Sprintf("send to broker %d %s", s.Broker, s.Request) }

func (s *Link) String() string {
	if s.Up {
		return fmt.Sprintf("link up broker %d", s.Broker.ID)
	}
	return fmt.Sprintf("link down broker %d", s.Broker.ID)
}

func (s *Reply) String() string { return fmt.Sprintf("reply #%d %s", s.RequestID, s.Name) }

func (s *Alarm) String() string {
	if s.Cancel {
		return "cancel timer " + s.Name
	}
	return fmt.Sprintf("set timer %s to %d ms", s.Name, s.AfterMillis)
}

func (s *Draw) String() string { return "draw for " + s.For }

func (s *Probe) String() string {
	return "ask brokers [" + JoinIDs(BrokerIDs(s.Brokers)) + "] what they speak"
}
