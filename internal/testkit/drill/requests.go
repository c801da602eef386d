package drill

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io"
	"net"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

const (
	requestTimeout = 30 * time.Second
	// ackMillis is how long a leader may wait for its followers.
	ackMillis = 3000
)

func hostPort(host string, port int32) string { return net.JoinHostPort(host, fmt.Sprint(port)) }

// send makes one request to one address. A client library would try again, or elsewhere, and so hide a refusal.
func send[R kmsg.Response](address string, req kmsg.Request) (R, error) {
	resp := req.ResponseKind().(R)
	conn, err := net.DialTimeout("tcp", address, requestTimeout)
	if err != nil {
		return resp, err
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(requestTimeout)); err != nil {
		return resp, err
	}
	if _, err := conn.Write(kmsg.NewRequestFormatter(kmsg.FormatterClientID("drill")).AppendRequest(nil, req, 1)); err != nil {
		return resp, err
	}
	var header struct{ Size, Correlation int32 }
	if err := binary.Read(conn, binary.BigEndian, &header); err != nil {
		return resp, err
	}
	body := make([]byte, header.Size-4)
	if _, err := io.ReadFull(conn, body); err != nil {
		return resp, err
	}
	if req.IsFlexible() {
		body = body[1:] // the header has no tags
	}
	return resp, resp.ReadFrom(body)
}

// brokerMetadata is what one broker tells its clients.
type brokerMetadata struct {
	controller int32
	addresses  map[int32]string
	partitions map[model.TopicPartition]partitionState
}

func fetchMetadata(address string) (brokerMetadata, error) {
	resp, err := send[*kmsg.MetadataResponse](address, &kmsg.MetadataRequest{Version: 5})
	v := brokerMetadata{resp.ControllerID, map[int32]string{}, map[model.TopicPartition]partitionState{}}
	for _, b := range resp.Brokers {
		v.addresses[b.NodeID] = hostPort(b.Host, b.Port)
	}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			v.partitions[model.TP(*t.Topic, p.Partition)] = partitionState{p.Replicas, p.Leader, sorted(p.ISR)}
		}
	}
	return v, err
}

func produce(address string, tp model.TopicPartition, value []byte) error {
	resp, err := send[*kmsg.ProduceResponse](address, &kmsg.ProduceRequest{Version: 5, Acks: -1, TimeoutMillis: ackMillis,
		Topics: []kmsg.ProduceRequestTopic{{Topic: tp.Topic, Partitions: []kmsg.ProduceRequestTopicPartition{{Partition: tp.Partition, Records: batchOf(value)}}}}})
	if err != nil {
		return err
	}
	return kerr.ErrorForCode(resp.Topics[0].Partitions[0].ErrorCode)
}

func batchOf(value []byte) []byte {
	const afterLength, afterCRC = 12, 21 // each field covers what follows it
	r := kmsg.Record{Value: value}
	r.Length = int32(len(r.AppendTo(nil)) - 1)
	now := time.Now().UnixMilli()
	batch := kmsg.RecordBatch{Magic: 2, FirstTimestamp: now, MaxTimestamp: now, ProducerID: -1, ProducerEpoch: -1, FirstSequence: -1,
		NumRecords: 1, Records: r.AppendTo(nil)}
	draft := batch.AppendTo(nil)
	batch.Length = int32(len(draft) - afterLength)
	batch.CRC = int32(crc32.Checksum(draft[afterCRC:], crc32.MakeTable(crc32.Castagnoli)))
	return batch.AppendTo(nil)
}

// fetch returns all batches of a partition.
func fetch(address string, tp model.TopicPartition) ([]byte, error) {
	const all = 16 << 20
	resp, err := send[*kmsg.FetchResponse](address, &kmsg.FetchRequest{Version: 4, ReplicaID: -1, MaxBytes: all,
		Topics: []kmsg.FetchRequestTopic{{Topic: tp.Topic, Partitions: []kmsg.FetchRequestTopicPartition{{Partition: tp.Partition, PartitionMaxBytes: all}}}}})
	if err != nil {
		return nil, err
	}
	p := resp.Topics[0].Partitions[0]
	return p.RecordBatches, kerr.ErrorForCode(p.ErrorCode)
}

func reassign(controller string, tp model.TopicPartition, replicas []int32) error {
	resp, err := send[*kmsg.AlterPartitionAssignmentsResponse](controller, &kmsg.AlterPartitionAssignmentsRequest{TimeoutMillis: int32(requestTimeout.Milliseconds()),
		Topics: []kmsg.AlterPartitionAssignmentsRequestTopic{{Topic: tp.Topic,
			Partitions: []kmsg.AlterPartitionAssignmentsRequestTopicPartition{{Partition: tp.Partition, Replicas: replicas}}}}})
	if err != nil {
		return err
	}
	if resp.ErrorCode != 0 {
		return kerr.ErrorForCode(resp.ErrorCode)
	}
	return kerr.ErrorForCode(resp.Topics[0].Partitions[0].ErrorCode)
}

func hasFailedDir(address string) bool {
	resp, err := send[*kmsg.DescribeLogDirsResponse](address, &kmsg.DescribeLogDirsRequest{Version: 1})
	return err == nil && slices.ContainsFunc(resp.Dirs, func(d kmsg.DescribeLogDirsResponseDir) bool { return d.ErrorCode != 0 })
}
