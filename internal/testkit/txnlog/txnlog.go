package txnlog

import (
	"encoding/binary"
	"fmt"
	"hash/adler32"
	"os"
	"path/filepath"
	"testing"

	"kstate/model"
)

// opCode is the type of a transaction.
type opCode int32

const (
	opCreate  opCode = 1
	opSetData opCode = 5
)

// recordMark ends each record.
const recordMark = 'B'

// NewLog returns the header of a log.
func NewLog() []byte { return append([]byte("ZKLG\x00\x00\x00\x02"), make([]byte, 8)...) }

// AppendRecord adds a record with its checksum.
func AppendRecord(log, body []byte) []byte {
	log = binary.BigEndian.AppendUint64(log, uint64(adler32.Checksum(body)))
	log = binary.BigEndian.AppendUint32(log, uint32(len(body)))
	return append(append(log, body...), recordMark)
}

// logWriter makes a transaction log, with one transaction a millisecond.
type logWriter struct {
	log, body []byte
	count     int
}

// write adds a transaction. rest follows the data: what that is depends on the kind.
func (w *logWriter) write(session int32, kind opCode, path, data string, rest ...byte) {
	w.count++
	b := binary.BigEndian.AppendUint64(w.body[:0], 0x1000073e43b0000+uint64(session))
	b = binary.BigEndian.AppendUint32(b, uint32(w.count))
	b = binary.BigEndian.AppendUint64(b, uint64(w.count))
	b = binary.BigEndian.AppendUint64(b, uint64(1797524694993+w.count))
	b = binary.BigEndian.AppendUint32(b, uint32(kind))
	b = append(binary.BigEndian.AppendUint32(b, uint32(len(path))), path...)
	b = append(binary.BigEndian.AppendUint32(b, uint32(len(data))), data...)
	w.body = append(b, rest...)
	w.log = AppendRecord(w.log, w.body)
}

func (w *logWriter) create(session int32, path, data string, ephemeral byte) {
	w.write(session, opCreate, path, data, binary.BigEndian.AppendUint32([]byte{0, 0, 0, 0, ephemeral}, uint32(w.count+1))...) // no ACL
}

// BusyCluster is a data directory with that many transactions: a cluster of 1,000 partitions is set up,
// and then their ISRs shrink and grow again and again.
func BusyCluster(t testing.TB, transactions int) string {
	const topics = 1000
	w := &logWriter{log: NewLog()}
	for _, path := range []string{model.BrokersPath, model.BrokerIDsPath, model.TopicsPath} {
		w.create(1, path, "", 0)
	}
	for id := int32(1); id <= 3; id++ {
		b := &model.Broker{Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "b", Port: id}}}
		w.create(id, model.BrokerIDPath(id), string(model.EncodeBroker(b, 5, -1, 0)), 1)
	}
	w.create(1, model.ControllerEpochPath, "1", 0)
	w.create(1, model.ControllerPath, `{"version":1,"brokerid":1,"timestamp":"1"}`, 1)
	for i := 0; w.count < transactions; i++ {
		topic, version := model.TopicPath(fmt.Sprint("t", i%topics)), i/topics
		state := fmt.Sprintf(`{"controller_epoch":1,"leader":1,"version":1,"leader_epoch":0,"isr":%s}`, []string{"[1,2,3]", "[1,2]"}[version%2])
		if version > 0 {
			w.write(1, opSetData, topic+"/partitions/0/state", state, binary.BigEndian.AppendUint32(nil, uint32(version))...)
			continue
		}
		w.create(1, topic, `{"version":2,"partitions":{"0":[1,2,3]}}`, 0)
		w.create(1, topic+"/partitions", "", 0)
		w.create(1, topic+"/partitions/0", "", 0)
		w.create(1, topic+"/partitions/0/state", state, 0)
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "log.1"), w.log, 0o600); err != nil {
		t.Fatal(err)
	}
	return dir
}
