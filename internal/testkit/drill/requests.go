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

// This file is a minimal Kafka client that sends each request once, to one broker. A client library
// would retry or try another broker, and so hide the failures that the drill wants to see.

const requestTimeout = 30 * time.Second

func hostPort(host string, port int32) string { return net.JoinHostPort(host, fmt.Sprint(port)) }

// send sends a request over a new connection and returns the response, which is non-nil even if
// there is an error.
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

	const correlationID = 1
	formatter := kmsg.NewRequestFormatter(kmsg.FormatterClientID("drill"))
	if _, err := conn.Write(formatter.AppendRequest(nil, req, correlationID)); err != nil {
		return resp, err
	}

	var header struct{ Size, CorrelationID int32 }
	if err := binary.Read(conn, binary.BigEndian, &header); err != nil {
		return resp, err
	}
	body := make([]byte, header.Size-4) // Size includes the correlation ID
	if _, err := io.ReadFull(conn, body); err != nil {
		return resp, err
	}
	if req.IsFlexible() {
		body = body[1:] // skip the header's empty list of tagged fields
	}
	return resp, resp.ReadFrom(body)
}

// brokerMetadata is the cluster as one broker describes it to clients.
type brokerMetadata struct {
	controller int32
	addresses  map[int32]string // of the live brokers
	partitions map[model.TopicPartition]partitionState
}

func fetchMetadata(address string) (brokerMetadata, error) {
	resp, err := send[*kmsg.MetadataResponse](address, &kmsg.MetadataRequest{Version: 5})
	if err != nil {
		return brokerMetadata{}, err
	}

	metadata := brokerMetadata{
		controller: resp.ControllerID,
		addresses:  map[int32]string{},
		partitions: map[model.TopicPartition]partitionState{},
	}
	for _, b := range resp.Brokers {
		metadata.addresses[b.NodeID] = hostPort(b.Host, b.Port)
	}
	for _, topic := range resp.Topics {
		for _, p := range topic.Partitions {
			tp := model.TP(*topic.Topic, p.Partition)
			metadata.partitions[tp] = partitionState{replicas: p.Replicas, leader: p.Leader, isr: sorted(p.ISR)}
		}
	}
	return metadata, nil
}

// produce writes one record with acks=all.
func produce(address string, tp model.TopicPartition, value []byte) error {
	resp, err := send[*kmsg.ProduceResponse](address, &kmsg.ProduceRequest{
		Version:       5,
		Acks:          -1,   // all
		TimeoutMillis: 3000, // how long the leader may wait for its followers
		Topics: []kmsg.ProduceRequestTopic{{
			Topic:      tp.Topic,
			Partitions: []kmsg.ProduceRequestTopicPartition{{Partition: tp.Partition, Records: encodeBatch(value)}},
		}},
	})
	if err != nil {
		return err
	}
	return kerr.ErrorForCode(resp.Topics[0].Partitions[0].ErrorCode)
}

// encodeBatch returns an uncompressed record batch that contains one record.
func encodeBatch(value []byte) []byte {
	// A record's length excludes the length field, which takes one byte while it is still zero.
	rec := kmsg.Record{Value: value}
	rec.Length = int32(len(rec.AppendTo(nil)) - 1)

	now := time.Now().UnixMilli()
	batch := kmsg.RecordBatch{
		Magic:          2,
		FirstTimestamp: now,
		MaxTimestamp:   now,
		ProducerID:     -1, // not an idempotent producer
		ProducerEpoch:  -1,
		FirstSequence:  -1,
		NumRecords:     1,
		Records:        rec.AppendTo(nil),
	}

	// The batch's length and CRC each cover the bytes that follow their own field.
	const endOfLengthField, endOfCRCField = 12, 21
	draft := batch.AppendTo(nil)
	batch.Length = int32(len(draft) - endOfLengthField)
	batch.CRC = int32(crc32.Checksum(draft[endOfCRCField:], crc32.MakeTable(crc32.Castagnoli)))
	return batch.AppendTo(nil)
}

// fetch returns the record batches of a partition, starting at offset 0.
func fetch(address string, tp model.TopicPartition) ([]byte, error) {
	const maxBytes = 16 << 20 // more than a round writes
	resp, err := send[*kmsg.FetchResponse](address, &kmsg.FetchRequest{
		Version:   4,
		ReplicaID: -1, // a consumer
		MaxBytes:  maxBytes,
		Topics: []kmsg.FetchRequestTopic{{
			Topic:      tp.Topic,
			Partitions: []kmsg.FetchRequestTopicPartition{{Partition: tp.Partition, PartitionMaxBytes: maxBytes}},
		}},
	})
	if err != nil {
		return nil, err
	}

	partition := resp.Topics[0].Partitions[0]
	return partition.RecordBatches, kerr.ErrorForCode(partition.ErrorCode)
}

// reassign asks the controller to move a partition to the given replicas.
func reassign(controllerAddress string, tp model.TopicPartition, replicas []int32) error {
	resp, err := send[*kmsg.AlterPartitionAssignmentsResponse](controllerAddress, &kmsg.AlterPartitionAssignmentsRequest{
		TimeoutMillis: int32(requestTimeout.Milliseconds()),
		Topics: []kmsg.AlterPartitionAssignmentsRequestTopic{{
			Topic: tp.Topic,
			Partitions: []kmsg.AlterPartitionAssignmentsRequestTopicPartition{
				{Partition: tp.Partition, Replicas: replicas},
			},
		}},
	})
	if err != nil {
		return err
	}
	if resp.ErrorCode != 0 {
		return kerr.ErrorForCode(resp.ErrorCode)
	}
	return kerr.ErrorForCode(resp.Topics[0].Partitions[0].ErrorCode)
}

// hasFailedDir reports whether a broker responds and says that one of its log directories has failed.
func hasFailedDir(address string) bool {
	resp, err := send[*kmsg.DescribeLogDirsResponse](address, &kmsg.DescribeLogDirsRequest{Version: 1})
	if err != nil {
		return false
	}
	return slices.ContainsFunc(resp.Dirs, func(dir kmsg.DescribeLogDirsResponseDir) bool { return dir.ErrorCode != 0 })
}
