//go:build real

package incidents_test

import (
	"encoding/binary"
	"hash/crc32"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
)

// These incidents need groups, transactions or bytes on a disk, which the lab lacks.
func TestRealIncidentsWithRecords(t *testing.T) {
	x := startRealIncidents(t, "3.9.2", map[string]string{"replica.lag.time.max.ms": "6000", "group.initial.rebalance.delay.ms": "0",
		"offsets.topic.num.partitions": "1", "offsets.topic.replication.factor": "3", "transaction.partition.verification.enable": "false",
		"transaction.state.log.num.partitions": "1", "authorizer.class.name": "kafka.security.authorizer.AclAuthorizer", "allow.everyone.if.no.acl.found": "true"})
	x.hiddenTransaction()
	x.hangingTransaction()
	x.offsetFromElsewhere()
	x.damagedLog()
	x.emptyLeader()
}

func (x *realIncident) must(err error) {
	x.t.Helper()
	if err != nil {
		x.t.Fatal(err)
	}
}

// lateBatch is a record of a transaction that no coordinator knows, from an hour ago.
func lateBatch() []byte {
	const transactional, lengthAt, epochAt, checksumAt, checkedFrom = 16, 8, 12, 17, 21
	then := time.Now().Add(-time.Hour).UnixMilli()
	record := kmsg.Record{Length: 6}
	batch := kmsg.RecordBatch{Magic: 2, Attributes: transactional, FirstTimestamp: then, MaxTimestamp: then, ProducerID: 4242, NumRecords: 1, Records: record.AppendTo(nil)}
	data := batch.AppendTo(nil)
	binary.BigEndian.PutUint32(data[lengthAt:], uint32(len(data)-epochAt))
	binary.BigEndian.PutUint32(data[checksumAt:], crc32.Checksum(data[checkedFrom:], crc32.MakeTable(crc32.Castagnoli)))
	return data
}

func (x *realIncident) hangingTransaction() {
	x.create("hung", []int32{2, 3, 1})
	x.must(x.withClient(func(client *kgo.Client) error {
		q := kmsg.NewPtrProduceRequest()
		q.TransactionID = new("late")
		q.Topics = []kmsg.ProduceRequestTopic{{Topic: "hung", Partitions: []kmsg.ProduceRequestTopicPartition{{Records: lateBatch()}}}}
		_, err := q.RequestWith(clitest.Soon(x.t), client.Broker(2))
		return err
	}))
	x.expect("alarms hanging-transaction", "hanging-transaction partition=hung-0")
	for line := range strings.Lines(x.run("audit").Out) {
		if _, args, found := strings.Cut(line, "kafka-transactions.sh --"); found {
			_, err := realkafka.Require(x.t, "3.9.2").Tool(x.t, "", "org.apache.kafka.tools.TransactionsCommand", strings.Fields("--"+args)...)
			x.must(err)
		}
	}
	x.expect("alarms")
}

// hiddenTransaction is a running one with old records, whose id only another user may describe.
func (x *realIncident) hiddenTransaction() {
	x.create("behind", []int32{2, 3, 1})
	producer, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(x.c.Bootstrap(), ",")...), kgo.TransactionalID("app"), kgo.TransactionTimeout(10*time.Minute))
	x.must(err)
	defer producer.Close()
	x.must(producer.BeginTransaction())
	x.must(producer.ProduceSync(clitest.Soon(x.t), &kgo.Record{Topic: "behind", Timestamp: time.Now().Add(-time.Hour)}).FirstErr())
	hidden := func() bool { return strings.Contains(x.run("audit").Out, "lacks Describe on some transactional ids") }

	admin := kadm.NewClient(x.c.Client())
	acl := kadm.NewACLs().TransactionalIDs("*").Allow("User:other").AllowHosts("*").Operations(kadm.OpAll).ResourcePatternType(kadm.ACLPatternLiteral)
	_, err = admin.CreateACLs(clitest.Soon(x.t), acl)
	x.must(err)
	wait.For(x.t, "that the transaction is not known", hidden)
	x.expect("alarms")

	_, err = admin.DeleteACLs(clitest.Soon(x.t), acl)
	x.must(err)
	wait.For(x.t, "that the transaction is known", func() bool { return !hidden() })
	x.must(producer.EndTransaction(clitest.Soon(x.t), kgo.TryCommit))
}

// offsetFromElsewhere is what MirrorMaker may leave on its target.
func (x *realIncident) offsetFromElsewhere() {
	x.create("mirrored", []int32{2, 3, 1})
	admin := kadm.NewClient(x.c.Client())
	var commit kadm.Offsets
	commit.AddOffset("mirrored", 0, 5000, -1)
	wait.For(x.t, "a commit", func() bool { return admin.CommitAllOffsets(clitest.Soon(x.t), "idle", commit) == nil })
	x.expect("committed-offset-beyond-log-end partition=mirrored-0 severity=warning")
	_, err := admin.DeleteGroup(clitest.Soon(x.t), "idle")
	x.must(err)
	x.expect("alarms")
}

// damagedLog changes the last byte of the leader's log, before one follower has fetched it.
func (x *realIncident) damagedLog() {
	x.create("damaged", []int32{3, 1, 2})
	x.create("intact", []int32{3, 1, 2})
	x.c.Link(3).CutFollower(2)
	x.write("damaged", 1, 100)
	x.expect("follower-not-fetching brokers=[2,3]")
	segment, err := os.OpenFile(filepath.Join(x.c.DataDir(3), "damaged-0", "00000000000000000000.log"), os.O_WRONLY, 0)
	x.must(err)
	defer segment.Close()
	info, err := segment.Stat()
	x.must(err)
	_, err = segment.WriteAt([]byte{0xff}, info.Size()-1)
	x.must(err)
	x.c.Link(3).Repair()
	x.write("intact", 1, 100)
	x.expect("log-not-replicating brokers=[2,3] partitions=[damaged-0]")
	const cure = "elect run --leader 1 --topic damaged --partition 0"
	x.says(clitest.ExitFound, "audit", cure)
	x.says(clitest.ExitOK, cure+" --yes", "")
	x.expect("alarms")
}

func (x *realIncident) emptyLeader() {
	x.create("ledger", []int32{3, 2})
	x.write("ledger", 99, 100)
	x.must(x.consume(clitest.Soon(x.t), "billing", "ledger"))
	x.c.TermBroker(2)
	x.c.TermBroker(3)
	x.must(os.RemoveAll(x.c.DataDir(3)))
	x.c.StartBroker(3)
	x.c.WaitBrokers(1, 3)
	x.write("ledger", 1, 100)
	x.expect("committed-offset-beyond-log-end partition=ledger-0 past=true", "leader-started-empty partition=ledger-0")
	x.says(clitest.ExitFound, "audit", "a copy of the logs for ledger-0 on broker 2")
	x.start(2)
	x.expect("alarms committed-offset-beyond-log-end")
	x.says(clitest.ExitFound, "check", "lost records")
}
