package txnlog

import (
	"encoding/binary"
	"fmt"
	"hash/adler32"
	"os"
	"path/filepath"
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// opCode is the type of a transaction.
type opCode int32

const (
	opCreate  opCode = 1
	opSetData opCode = 5
)

// endOfRecord is the last byte of each record.
const endOfRecord = 'B'

// NewLog returns a log without records: the magic number, format version 2 and database ID 0.
func NewLog() []byte { return append([]byte("ZKLG\x00\x00\x00\x02"), make([]byte, 8)...) }

// AppendRecord appends a record to log: its checksum, length, body and end mark.
func AppendRecord(log, body []byte) []byte {
	log = binary.BigEndian.AppendUint64(log, uint64(adler32.Checksum(body)))
	log = binary.BigEndian.AppendUint32(log, uint32(len(body)))
	log = append(log, body...)
	return append(log, endOfRecord)
}

// A logWriter builds a transaction log, with one transaction per millisecond.
type logWriter struct {
	log     []byte
	count   int    // transactions so far
	scratch []byte // reused for each record's body
}

// write appends a transaction from a broker's session. trailer holds the fields that follow the data,
// which depend on op.
func (w *logWriter) write(broker int32, op opCode, path, data string, trailer []byte) {
	const (
		baseSessionID = 0x1000073e43b0000
		startMillis   = 1797524694993
	)
	w.count++

	body := binary.BigEndian.AppendUint64(w.scratch[:0], baseSessionID+uint64(broker))
	body = binary.BigEndian.AppendUint32(body, uint32(w.count)) // cxid
	body = binary.BigEndian.AppendUint64(body, uint64(w.count)) // zxid
	body = binary.BigEndian.AppendUint64(body, startMillis+uint64(w.count))
	body = binary.BigEndian.AppendUint32(body, uint32(op))
	body = appendString(body, path)
	body = appendString(body, data)
	body = append(body, trailer...)

	w.log = AppendRecord(w.log, body)
	w.scratch = body
}

func appendString(b []byte, s string) []byte {
	b = binary.BigEndian.AppendUint32(b, uint32(len(s)))
	return append(b, s...)
}

// A createMode is the "ephemeral" field of a create transaction.
type createMode byte

const (
	persistent createMode = 0
	ephemeral  createMode = 1
)

func (w *logWriter) create(broker int32, path, data string, mode createMode) {
	trailer := []byte{0, 0, 0, 0, byte(mode)}                           // an empty ACL, and the mode
	trailer = binary.BigEndian.AppendUint32(trailer, uint32(w.count+1)) // the parent's cversion
	w.write(broker, opCreate, path, data, trailer)
}

func (w *logWriter) setData(broker int32, path, data string, version int) {
	w.write(broker, opSetData, path, data, binary.BigEndian.AppendUint32(nil, uint32(version)))
}

// BusyCluster returns a ZooKeeper data directory with about the given number of transactions. They set
// up three brokers and 1,000 single-partition topics, whose ISRs then shrink and grow again and again.
func BusyCluster(t testing.TB, transactions int) string {
	const (
		topics      = 1000
		controller  = 1
		stateFormat = `{"controller_epoch":1,"leader":1,"version":1,"leader_epoch":0,"isr":%s}`
	)
	w := &logWriter{log: NewLog()}
	for _, path := range []string{znode.BrokersPath, znode.BrokerIDsPath, znode.TopicsPath} {
		w.create(controller, path, "", persistent)
	}
	for id := int32(1); id <= 3; id++ {
		endpoint := model.Endpoint{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "b", Port: id}
		registration := znode.EncodeBroker(&model.Broker{Endpoints: []model.Endpoint{endpoint}}, 5, -1, 0)
		w.create(id, znode.BrokerIDPath(id), string(registration), ephemeral)
	}
	w.create(controller, znode.ControllerEpochPath, "1", persistent)
	w.create(controller, znode.ControllerPath, `{"version":1,"brokerid":1,"timestamp":"1"}`, ephemeral)

	// The first pass over the topics creates them. Each later pass changes their ISRs.
	for i := 0; w.count < transactions; i++ {
		topicPath := znode.TopicPath(fmt.Sprint("t", i%topics))
		pass := i / topics
		isr := "[1,2,3]"
		if pass%2 == 1 {
			isr = "[1,2]"
		}
		state := fmt.Sprintf(stateFormat, isr)

		if pass == 0 {
			w.create(controller, topicPath, `{"version":2,"partitions":{"0":[1,2,3]}}`, persistent)
			w.create(controller, topicPath+"/partitions", "", persistent)
			w.create(controller, topicPath+"/partitions/0", "", persistent)
			w.create(controller, topicPath+"/partitions/0/state", state, persistent)
		} else {
			w.setData(controller, topicPath+"/partitions/0/state", state, pass)
		}
	}

	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "log.1"), w.log, 0o600); err != nil {
		t.Fatal(err)
	}
	return dir
}
