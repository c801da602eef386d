package triage

import (
	"slices"

	"kstate/internal/logs/kafkalog"
	"kstate/model"
)

// The caller reconstructs the cluster's state from the log lines. The Note methods in this file let it
// report the events that it derives from that state, such as an unclean election or a lost broker.

// NoteUncleanElection records that an out-of-sync replica became tp's leader, as logged in l.
func (r *Reader) NoteUncleanElection(l *kafkalog.Line, tp model.TopicPartition) {
	r.countProblem(l, uncleanElection, aboutPartition(tp))
}

// NoteOffline records that tp has no leader, as logged by the controller in l.
func (r *Reader) NoteOffline(l *kafkalog.Line, tp model.TopicPartition) {
	r.countProblem(l, offlinePartition, aboutPartition(tp))
}

// NoteStaleVersion records that ZooKeeper rejected a write by tp's leader because of a stale znode version.
func (r *Reader) NoteStaleVersion(l *kafkalog.Line, tp model.TopicPartition) {
	r.countProblem(l, staleZnodeVersion, aboutPartition(tp))
}

// NoteDeletion records that topic no longer exists as of line l.
func (r *Reader) NoteDeletion(l *kafkalog.Line, topic string) {
	if r.history.watches(topic) {
		r.history.watched[topic] = watchedTopic{goneAt: l.At}
	}
}

// NoteISRChange records that tp's leader changed the ISR. The behind map gives each dropped
// follower's lag in offsets, if it was logged.
func (r *Reader) NoteISRChange(l *kafkalog.Line, tp model.TopicPartition, from, to []int32, behind map[int32]int64) {
	r.history.lineNumber++
	for _, dropped := range model.Without(from, to) {
		s := aboutPartition(tp)
		s.peers = []int32{dropped}
		t := r.countProblem(l, droppedFollower, s)
		t.maxLag = max(t.maxLag, behind[dropped])
	}
	for _, joined := range model.Without(to, from) {
		r.history.ensureMembership(joined).joinedISRAt = l.At
	}
}

// NoteReached records that the controller that wrote l has connected to broker.
func (r *Reader) NoteReached(l *kafkalog.Line, broker int32) {
	r.history.ensureBroker(l.Writer()).endProblems(peerReached, broker, l.At)
}

// NoteControlledShutdown records that the controller has started moving leadership off broker for a
// controlled shutdown.
func (r *Reader) NoteControlledShutdown(broker int32) {
	r.history.ensureMembership(broker).controlledShutdown = true
}

// NoteResignation records that a controller resigned, as logged in l. After that, its log can't
// show whether the brokers that it saw fail have come back.
func (r *Reader) NoteResignation(l *kafkalog.Line) {
	r.history.ensureBroker(l.Writer()).lastRun.resignedAt = l.At
	for _, m := range r.history.memberships {
		if m.lostBy != nil && m.lostBy.broker.Writer == l.Writer() {
			m.lostBy = nil
		}
	}
}

// NoteLiveBrokers records the complete list of live brokers, as logged by a controller in l.
func (r *Reader) NoteLiveBrokers(l *kafkalog.Line, live []int32) {
	h := r.history
	if h.firstListingAt == never {
		h.firstListingAt = l.At
	}

	for id, m := range h.memberships {
		if m.live && !slices.Contains(live, id) {
			m.live = false
			m.lostAt = l.At
			if !m.controlledShutdown {
				m.lostBy = h.ensureBroker(l.Writer()).lastRun
			}
		}
	}

	for _, id := range live {
		m := h.ensureMembership(id)
		if !m.live {
			m.live = true
			m.registeredAt = l.At
			m.controlledShutdown = false
			m.lostBy = nil
		}
	}
}
