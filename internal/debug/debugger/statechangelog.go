package debugger

import (
	"fmt"
	"io"
	"strings"
	"time"

	"kstate/model"
)

const logTimeLayout = "2006-01-02 15:04:05,000"

// StateChangeLog writes the transitions in the format of Kafka's state-change.log, with the
// fields that people search that log for: the assigned replicas of a new partition, and
// leader, ISR and epochs of one that comes online or loses a replica. Each line is one
// call of Write.
type StateChangeLog struct {
	W   io.Writer
	err error
}

// Record writes the lines of a transition, and nothing for any other record. After the first
// error it writes nothing more, see Err.
func (l *StateChangeLog) Record(controller, epoch int32, r model.Record) {
	write := func(level model.Level, format string, args ...any) {
		text := fmt.Sprintf(format, args...)
		if r.Inferred {
			text += " (inferred)"
		}
		if l.err == nil {
			_, l.err = fmt.Fprintf(l.W, "[%s] %s [Controller id=%d epoch=%d] %s (state.change.logger)\n",
				time.UnixMilli(r.At).Format(logTimeLayout), level, controller, epoch, model.Printable(text))
		}
	}
	switch m := r.Step.(type) {
	case *model.MovePartition:
		switch {
		case m.To == model.NewPartition && m.Assignment != nil:
			write(model.Info, "Changed partition %s state from %s to %s with assigned replicas %s", m.TopicPartition, m.From, m.To, model.JoinIDs(m.Assignment.Replicas))
		case m.To == model.OnlinePartition && m.Leadership != nil:
			write(model.Info, "Changed partition %s from %s to %s with state %s", m.TopicPartition, m.From, m.To, leaderAndIsr(&m.Leadership.LeaderAndIsr))
		default:
			write(model.Trace, "Changed partition %s state from %s to %s", m.TopicPartition, m.From, m.To)
		}
	case *model.MoveReplica:
		if m.Leadership != nil {
			write(model.Info, "Partition %s state changed to %s after removing replica %d from the ISR", m.TopicPartition, m.Leadership, m.Broker)
		}
		write(model.Trace, "Changed state of replica %d for partition %s from %s to %s", m.Broker, m.TopicPartition, m.From, m.To)
	}
}

// leaderAndIsr has the fields as Kafka 3.2 to 3.4 name them. Older releases call the last one
// zkVersion, and newer ones list the ISR with broker epochs.
func leaderAndIsr(l *model.LeaderAndIsr) string {
	return fmt.Sprintf("LeaderAndIsr(leader=%d, leaderEpoch=%d, isr=List(%s), leaderRecoveryState=%s, partitionEpoch=%d)",
		l.Leader, l.LeaderEpoch, strings.ReplaceAll(model.JoinIDs(l.ISR), ",", ", "), l.Recovery, l.PartitionEpoch)
}

// Err is why the log has stopped; nil if it has not.
func (l *StateChangeLog) Err() error { return l.err }
