package debugger

import (
	"fmt"
	"io"
	"strings"
	"time"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/history"
)

// logTimeLayout is the format of the timestamps in Kafka's logs.
const logTimeLayout = "2006-01-02 15:04:05,000"

// A StateChangeLog writes state transitions in the format of Kafka's state-change.log. It includes
// the fields that people search that log for, namely a new partition's assigned replicas and the
// leader, ISR and epochs of a partition that comes online or loses a replica. Each line is written
// with a single call to W.Write.
type StateChangeLog struct {
	W   io.Writer
	err error
}

// Record writes the log lines for r if it is a state transition, and ignores any other record.
// After a write error, it writes nothing more (see Err).
func (l *StateChangeLog) Record(controller, epoch int32, r history.Record) {
	write := func(level model.Level, format string, args ...any) {
		if l.err != nil {
			return
		}
		message := fmt.Sprintf(format, args...)
		if r.Inferred { // kstate deduced the transition by observing another controller
			message += " (inferred)"
		}
		_, l.err = fmt.Fprintf(l.W, "[%s] %s [Controller id=%d epoch=%d] %s (state.change.logger)\n",
			time.UnixMilli(r.At).Format(logTimeLayout), level, controller, epoch, text.Printable(message))
	}

	switch move := r.Step.(type) {
	case *model.MovePartition:
		switch {
		case move.To == model.NewPartition && move.Assignment != nil:
			write(model.Info, "Changed partition %s state from %s to %s with assigned replicas %s",
				move.TopicPartition, move.From, move.To, model.JoinIDs(move.Assignment.Replicas))
		case move.To == model.OnlinePartition && move.Leadership != nil:
			write(model.Info, "Changed partition %s from %s to %s with state %s",
				move.TopicPartition, move.From, move.To, leaderAndIsr(&move.Leadership.LeaderAndIsr))
		default:
			write(model.Trace, "Changed partition %s state from %s to %s", move.TopicPartition, move.From, move.To)
		}

	case *model.MoveReplica:
		if move.Leadership != nil {
			write(model.Info, "Partition %s state changed to %s after removing replica %d from the ISR",
				move.TopicPartition, move.Leadership, move.Broker)
		}
		write(model.Trace, "Changed state of replica %d for partition %s from %s to %s",
			move.Broker, move.TopicPartition, move.From, move.To)
	}
}

// leaderAndIsr formats l with the field names used by Kafka 3.2 to 3.4. Older releases call the
// last field zkVersion, and newer ones include broker epochs in the ISR.
func leaderAndIsr(l *model.LeaderAndIsr) string {
	isr := strings.ReplaceAll(model.JoinIDs(l.ISR), ",", ", ")
	return fmt.Sprintf("LeaderAndIsr(leader=%d, leaderEpoch=%d, isr=List(%s), leaderRecoveryState=%s, partitionEpoch=%d)",
		l.Leader, l.LeaderEpoch, isr, l.Recovery, l.PartitionEpoch)
}

// Err returns the write error that stopped the log, or nil if there has been none.
func (l *StateChangeLog) Err() error { return l.err }
