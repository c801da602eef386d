package migrate

import (
	"context"
	"encoding/binary"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/client"
)

// Quorum is what the KRaft controllers say.
type Quorum struct {
	Answers bool    // at least one controller answers
	Ready   bool    // it has the migration flag, so that the migration is not finalized
	Epoch   int32   // this and the rest is only known if the quorum has a leader, and tells
	Offset  int64   // up to where the metadata log is committed; -1 if not known
	Brokers []int32 // brokers that follow the metadata log, by id; nil if not known
	Copied  *bool   // the metadata was copied from ZooKeeper; nil if not known
}

// AskQuorum finds the KRaft controllers with the help of the brokers, and asks them. It returns
// nil if no broker knows any controller.
func AskQuorum(ctx context.Context, c *client.Client, nodes map[int32]*Node) *Quorum {
	known := map[string]bool{}
	for _, n := range nodes {
		for _, address := range controllers(n.Settings) {
			known[address] = true
		}
	}
	if len(known) == 0 {
		return nil
	}
	q := &Quorum{Offset: -1}
	for _, address := range slices.Sorted(maps.Keys(known)) {
		a, err := c.APIVersions(ctx, address)
		if err != nil {
			continue
		}
		q.Answers = true
		q.Ready = q.Ready || a.ZkMigrationReady
		q.describe(ctx, c, address)
	}
	return q
}

// controllers are the addresses of the controllers in a node's settings.
func controllers(settings map[string]string) (out []string) {
	for part := range strings.SplitSeq(settings["controller.quorum.voters"]+","+settings["controller.quorum.bootstrap.servers"], ",") {
		if _, address, ok := strings.Cut(part, "@"); ok {
			part = address
		}
		if part = strings.TrimSpace(part); part != "" {
			out = append(out, part)
		}
	}
	return out
}

// metadataTopic is the id of the topic that holds the metadata log. Kafka:
// Uuid.METADATA_TOPIC_ID.
var metadataTopic = [16]byte{15: 1}

const metadataName = "__cluster_metadata"

// describe asks a controller about the quorum. Only the leader knows, and tells only clients that
// may describe the cluster.
func (q *Quorum) describe(ctx context.Context, c *client.Client, address string) {
	req := kmsg.NewPtrDescribeQuorumRequest()
	req.Topics = []kmsg.DescribeQuorumRequestTopic{{Topic: metadataName, Partitions: []kmsg.DescribeQuorumRequestTopicPartition{{}}}}
	r, err := c.AskAt(ctx, address, req)
	if err != nil {
		return
	}
	for _, t := range r.(*kmsg.DescribeQuorumResponse).Topics {
		for _, p := range t.Partitions {
			if p.ErrorCode != 0 || p.LeaderID < 0 {
				continue
			}
			q.Epoch, q.Offset, q.Brokers = p.LeaderEpoch, p.HighWatermark, []int32{}
			for _, o := range p.Observers {
				q.Brokers = append(q.Brokers, o.ReplicaID)
			}
			slices.Sort(q.Brokers)
			q.Copied = q.readState(ctx, c, address)
		}
	}
}

// The kinds and values of the records that say how far the migration is. Kafka:
// ZkMigrationStateRecord, ZkMigrationState.
const (
	migrationRecord = 21
	stateCopied     = 1 // MIGRATION
	stateFinalized  = 3 // POST_MIGRATION
)

// logTimeout is how long reading the metadata log may take.
const logTimeout = 15 * time.Second

// readState reads the metadata log until it says that the metadata was copied from ZooKeeper. It
// returns nil if that is not known: the client may not read the log, its beginning was replaced
// by a snapshot, or it is too long.
func (q *Quorum) readState(ctx context.Context, c *client.Client, address string) *bool {
	ctx, cancel := context.WithTimeout(ctx, logTimeout)
	defer cancel()
	one, err := c.At(address)
	if err != nil {
		return nil
	}
	defer one.Close()
	copied := false
	for at, epoch := int64(0), int32(0); at < q.Offset; {
		r, err := one.Request(ctx, q.fetch(at, epoch))
		if err != nil {
			return nil
		}
		batches, ok := batchesOf(r.(*kmsg.FetchResponse))
		if !ok || len(batches) == 0 || batches[0].FirstOffset > at {
			return nil
		}
		for i := range batches {
			b := &batches[i]
			at, epoch = b.FirstOffset+int64(b.LastOffsetDelta)+1, b.PartitionLeaderEpoch
			if state := migrationState(b); state == stateCopied || state == stateFinalized {
				copied = true
				return &copied
			}
		}
	}
	return &copied
}

func (q *Quorum) fetch(at int64, epoch int32) *kmsg.FetchRequest {
	p := kmsg.NewFetchRequestTopicPartition()
	p.CurrentLeaderEpoch, p.LastFetchedEpoch, p.FetchOffset, p.PartitionMaxBytes = q.Epoch, epoch, at, 1<<20
	r := kmsg.NewPtrFetchRequest()
	r.MaxWaitMillis, r.MinBytes, r.MaxBytes = 500, 1, 1<<20
	r.Topics = []kmsg.FetchRequestTopic{{Topic: metadataName, TopicID: metadataTopic, Partitions: []kmsg.FetchRequestTopicPartition{p}}}
	return r
}

// batchesOf are the whole batches in an answer. The last one can be cut off.
func batchesOf(r *kmsg.FetchResponse) (out []kmsg.RecordBatch, ok bool) {
	for _, t := range r.Topics {
		for _, p := range t.Partitions {
			if p.ErrorCode != 0 {
				return nil, false
			}
			for data := p.RecordBatches; len(data) >= 12; {
				size := 12 + int(binary.BigEndian.Uint32(data[8:]))
				if size > len(data) {
					break
				}
				var b kmsg.RecordBatch
				if b.ReadFrom(data[:size]) != nil {
					return nil, false
				}
				out, data = append(out, b), data[size:]
			}
		}
	}
	return out, r.ErrorCode == 0
}

// migrationState is the last state of the migration in a batch, or -1. A value begins with the
// version of its frame, the kind of the record and the record's version.
func migrationState(b *kmsg.RecordBatch) int {
	const control = 0x20
	state := -1
	if b.Attributes&control != 0 {
		return state
	}
	for data := b.Records; len(data) > 0; {
		length, head := binary.Varint(data)
		if head <= 0 || length < 0 || int64(len(data)-head) < length {
			break
		}
		var r kmsg.Record
		if r.ReadFrom(data[:head+int(length)]) == nil && len(r.Value) > 3 && r.Value[1] == migrationRecord {
			state = int(r.Value[3])
		}
		data = data[head+int(length):]
	}
	return state
}
