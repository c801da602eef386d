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

// These incidents involve consumer groups, transactions or segment files, which kstate's simulated
// brokers lack. cluster_test.go explains the cluster and the conditions of waitForAudit.
func TestRealIncidentsWithRecords(t *testing.T) {
	c := startIncidentCluster(t, "3.9.2", map[string]string{
		"replica.lag.time.max.ms": "6000",

		"group.initial.rebalance.delay.ms": "0",
		"offsets.topic.num.partitions":     "1",
		"offsets.topic.replication.factor": "3",

		"transaction.partition.verification.enable": "false", // allows a hanging transaction
		"transaction.state.log.num.partitions":      "1",

		"authorizer.class.name":          "kafka.security.authorizer.AclAuthorizer",
		"allow.everyone.if.no.acl.found": "true",
	})
	transactionHiddenByACL(c)
	hangingTransaction(c)
	offsetBeyondLogEnd(c)
	corruptLeaderLog(c)
	leaderRestartedEmpty(c)
}

// transactionHiddenByACL keeps a transaction with an old record open, and denies kstate the right to
// describe it. kstate must say what it can't see, rather than report a hanging transaction.
func transactionHiddenByACL(c *incidentCluster) {
	c.createAndWrite("behind", []int32{2, 3, 1})
	producer, err := kgo.NewClient(
		kgo.SeedBrokers(strings.Split(c.Bootstrap(), ",")...),
		kgo.TransactionalID("app"),
		kgo.TransactionTimeout(10*time.Minute),
	)
	c.must(err)
	defer producer.Close()
	c.must(producer.BeginTransaction())
	oldRecord := &kgo.Record{Topic: "behind", Timestamp: time.Now().Add(-time.Hour)}
	c.must(producer.ProduceSync(clitest.TimeoutContext(c.t), oldRecord).FirstErr())

	// Reserve all transactional IDs for another user.
	admin := kadm.NewClient(c.Client())
	acl := kadm.NewACLs().TransactionalIDs("*").ResourcePatternType(kadm.ACLPatternLiteral).
		Allow("User:other").AllowHosts("*").Operations(kadm.OpAll)
	_, err = admin.CreateACLs(clitest.TimeoutContext(c.t), acl)
	c.must(err)

	reportsMissingPermission := func() bool {
		return strings.Contains(c.kstate("audit").Out, "lacks Describe on some transactional ids")
	}
	wait.For(c.t, "audit to report the missing permission", reportsMissingPermission)
	c.waitForNoAlarms()

	_, err = admin.DeleteACLs(clitest.TimeoutContext(c.t), acl)
	c.must(err)
	wait.For(c.t, "audit to see the transaction again", func() bool { return !reportsMissingPermission() })
	c.must(producer.EndTransaction(clitest.TimeoutContext(c.t), kgo.TryCommit))
}

// hangingTransaction writes a transactional record that no coordinator knows about, and then aborts
// the transaction with the command that kstate prints.
func hangingTransaction(c *incidentCluster) {
	c.createAndWrite("hung", []int32{2, 3, 1})

	request := kmsg.NewPtrProduceRequest()
	request.TransactionID = new("late")
	request.Topics = []kmsg.ProduceRequestTopic{{
		Topic:      "hung",
		Partitions: []kmsg.ProduceRequestTopicPartition{{Records: oldTransactionalBatch()}},
	}}
	client, err := c.newClient()
	c.must(err)
	_, err = request.RequestWith(clitest.TimeoutContext(c.t), client.Broker(2))
	client.Close()
	c.must(err)
	c.waitForAudit(onlyAlarm("hanging-transaction"), "hanging-transaction partition=hung-0")

	for line := range strings.Lines(c.kstate("audit").Out) {
		_, flags, found := strings.Cut(line, "kafka-transactions.sh --")
		if !found {
			continue
		}
		jars := realkafka.Require(c.t, "3.9.2")
		_, err := jars.Tool(c.t, "", "org.apache.kafka.tools.TransactionsCommand", strings.Fields("--"+flags)...)
		c.must(err)
	}
	c.waitForNoAlarms()
}

// oldTransactionalBatch returns an encoded batch with one empty transactional record from an hour ago.
func oldTransactionalBatch() []byte {
	const transactionalAttribute = 16
	anHourAgo := time.Now().Add(-time.Hour).UnixMilli()
	emptyRecord := kmsg.Record{Length: 6}
	batch := kmsg.RecordBatch{
		Magic:          2,
		Attributes:     transactionalAttribute,
		FirstTimestamp: anHourAgo,
		MaxTimestamp:   anHourAgo,
		ProducerID:     4242,
		NumRecords:     1,
		Records:        emptyRecord.AppendTo(nil),
	}
	data := batch.AppendTo(nil)

	// Fill in the length and the CRC. Each covers the bytes that follow it.
	const (
		lengthStart, lengthEnd = 8, 12
		crcStart, crcEnd       = 17, 21
	)
	binary.BigEndian.PutUint32(data[lengthStart:], uint32(len(data)-lengthEnd))
	binary.BigEndian.PutUint32(data[crcStart:], crc32.Checksum(data[crcEnd:], crc32.MakeTable(crc32.Castagnoli)))
	return data
}

// offsetBeyondLogEnd commits an offset that the partition never had, as MirrorMaker may do on its
// target cluster. That deserves only a warning.
func offsetBeyondLogEnd(c *incidentCluster) {
	const group = "idle"
	c.createAndWrite("mirrored", []int32{2, 3, 1})

	admin := kadm.NewClient(c.Client())
	var offsets kadm.Offsets
	offsets.Add(kadm.Offset{Topic: "mirrored", Partition: 0, At: 5000, LeaderEpoch: -1})
	wait.For(c.t, "the offset commit to succeed", func() bool {
		return admin.CommitAllOffsets(clitest.TimeoutContext(c.t), group, offsets) == nil
	})
	c.waitForAudit("committed-offset-beyond-log-end partition=mirrored-0 severity=warning")

	_, err := admin.DeleteGroup(clitest.TimeoutContext(c.t), group)
	c.must(err)
	c.waitForNoAlarms()
}

// corruptLeaderLog damages a record on the leader, broker 3, after broker 1 has fetched it but before
// broker 2 has. kstate must blame that one log rather than the connection, and suggest broker 1 as leader.
func corruptLeaderLog(c *incidentCluster) {
	c.createAndWrite("damaged", []int32{3, 1, 2})
	c.createAndWrite("intact", []int32{3, 1, 2})
	c.Link(3).CutFollower(2)
	c.write("damaged", 1)
	c.waitForAudit("follower-not-fetching brokers=[2,3]")

	corruptLastByte(c, filepath.Join(c.DataDir(3), "damaged-0", "00000000000000000000.log"))
	c.Link(3).Repair()
	c.write("intact", 1)
	c.waitForAudit("log-not-replicating brokers=[2,3] partitions=[damaged-0]")

	const wantFix = "elect run --leader 1 --topic damaged --partition 0"
	c.checkKstate("audit", clitest.ExitFound, wantFix)
	c.checkKstate(wantFix+" --yes", clitest.ExitOK, "")
	c.waitForNoAlarms()
}

func corruptLastByte(c *incidentCluster, path string) {
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	c.must(err)
	defer file.Close()

	info, err := file.Stat()
	c.must(err)
	_, err = file.WriteAt([]byte{0xff}, info.Size()-1)
	c.must(err)
}

// leaderRestartedEmpty restarts a partition's last in-sync replica with an empty disk. A consumer
// group's committed offset is the evidence that records were lost.
func leaderRestartedEmpty(c *incidentCluster) {
	c.createAndWrite("ledger", []int32{3, 2})
	c.write("ledger", 99)
	c.must(c.consumeAndCommit(clitest.TimeoutContext(c.t), "billing", "ledger"))

	c.TermBroker(2)
	c.TermBroker(3)
	c.must(os.RemoveAll(c.DataDir(3)))
	c.StartBroker(3)
	c.WaitBrokers(1, 3)
	c.write("ledger", 1)

	// While broker 2 is down, its copy can still be saved.
	c.waitForAudit(
		"committed-offset-beyond-log-end partition=ledger-0 past=true",
		"leader-started-empty partition=ledger-0",
	)
	c.checkKstate("audit", clitest.ExitFound, "a copy of the logs for ledger-0 on broker 2")

	// Once it has started and truncated its log, only the loss remains to report.
	c.startAndWait(2)
	c.waitForAudit(onlyAlarm("committed-offset-beyond-log-end"))
	c.checkKstate("check", clitest.ExitFound, "lost records")
}
