package integration_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/internal/debug/replay"
)

// logOf puts a time before each line, one second after the other.
func logOf(lines ...string) string {
	var b strings.Builder
	for i, line := range lines {
		fmt.Fprintf(&b, "[2025-03-04 14:00:%02d,000] %s\n", i, line)
	}
	return b.String()
}

// The lines are written after the format strings in the source of each release.
func TestChangesOfAnISRWithoutTheLeader(t *testing.T) {
	const (
		created    = "INFO [Controller id=4 epoch=6] Changed partition a-2 from NewPartition to OnlinePartition with state LeaderAndIsr(leader=5, leaderEpoch=0, isr=List(5, 6), zkVersion=0)"
		controller = "DEBUG [Controller id=4] ISR for partition a-2 updated to "
		leader     = "INFO [Partition a-2 broker=5] "
		shrinking  = leader + "Shrinking ISR from 5,6 to 5. Leader: (highWatermark: 3, endOffset: 4)."
	)
	first, shrunk, grown := "0 leader 5, ISR 5,6, leader epoch 0", "leader 5, ISR 5,6 -> 5, leader epoch 0", "leader 5, ISR 5 -> 5,6, leader epoch 0"
	for name, c := range map[string]struct{ log, want []string }{
		"controller of 2.8": {[]string{created, controller + "[5] and zkVersion updated to [1]", controller + "[5,6] and zkVersion updated to [2]"}, []string{first, "1 " + shrunk, "2 " + grown}},
		"leader not named":  {[]string{controller + "[5,6] and zkVersion updated to [2]"}, []string{"0 leader not logged, ISR 5,6"}},
		"leader of 0.11": {[]string{"INFO Partition [a,2] on broker 5: Shrinking ISR from 5,6 to 5 (kafka.cluster.Partition)", "INFO Partition [a,2] on broker 5: Expanding ISR from 5 to 5,6 (kafka.cluster.Partition)"},
			[]string{"0 leader 5, ISR 5,6 -> 5", "1 leader 5, ISR 5 -> 5,6"}},
		"leader of 2.4": {[]string{created, shrinking, leader + "ISR updated to [5] and zkVersion updated to [1]"}, []string{first, "2 " + shrunk}},
		"leader of 2.7": {[]string{created, leader + "ISR updated from AlterIsr to 5 and version updated to [1]"}, []string{first, "1 " + shrunk}},
		"both of 3.x": {[]string{created, shrinking, controller + "[5] and zkVersion updated to [1]", leader + "ISR updated to 5 (under-min-isr) and version updated to 1", leader + "ISR updated to 5,6  and version updated to 2"},
			[]string{first, "2 " + shrunk, "4 " + grown}},
		"refused": {[]string{created, shrinking, leader + "Cached zkVersion [0] not equal to that in zookeeper, skip updating ISR"},
			[]string{first, "2 a-2: ZooKeeper refused a change of the ISR, because somebody else had written the state"}},
		"a former leader": {[]string{created, "INFO [Partition a-2 broker=6] Shrinking ISR from 6,5 to 6"}, []string{first}},
	} {
		var got []string
		for _, l := range leaders(logsOf(logOf(c.log...)), "a-2") {
			got = append(got, fmt.Sprint(l.At/1000%60, " ", l.What))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestAnExpiredSession(t *testing.T) {
	const timedOut = "Client session timed out, have not heard from server in 7320ms for sessionid 0x25"
	for name, log := range map[string]string{
		"0.11, as Cloudera writes it": logOf("INFO org.apache.zookeeper.ClientCnxn: "+timedOut, "INFO org.I0Itec.zkclient.ZkClient: zookeeper state changed (Expired)",
			"INFO org.apache.zookeeper.ClientCnxn: Unable to reconnect to ZooKeeper service, session 0x25 has expired, closing socket connection",
			"INFO kafka.controller.KafkaController: [Controller 58]: Broker 58 resigned as the controller",
			"INFO kafka.server.KafkaHealthcheck$SessionExpireListener: re-registering broker info in ZK for broker 58"),
		"2.8": logOf("WARN "+timedOut+" (org.apache.zookeeper.ClientCnxn)", "INFO [ZooKeeperClient Kafka server] Session expired. (kafka.zookeeper.ZooKeeperClient)",
			"INFO [Controller id=58] Resigned (kafka.controller.KafkaController)", "INFO Registered broker 58 at path /brokers/ids/58 with addresses: PLAINTEXT://a:1 (kafka.zk.KafkaZkClient)"),
	} {
		got := lines(t, logsOf(log))
		want := []string{"broker 58 heard nothing from ZooKeeper for 7.3 s", "session of broker 58 expired", "esigned", "broker 58 "}
		for i, words := range want {
			if len(got) != len(want) || !strings.Contains(got[i].What, words) {
				t.Errorf("%s: lacks %q: %v", name, words, got)
			}
		}
	}
	joined := logOf("INFO [KafkaServer id=1] started", "INFO [KafkaServer id=2] started", "INFO [ZooKeeperClient] Session expired.")
	if got := lines(t, logsOf(joined)); !strings.Contains(got[len(got)-1].What, "session of a broker") {
		t.Errorf("the logs of two brokers: %v", got)
	}
}

func TestAnAnnouncedChangeOfAnISRIsNoFactYet(t *testing.T) {
	const (
		known   = "INFO [Partition a-2 broker=5] ISR updated to 5,6 and version updated to [4]"
		shrinks = "INFO [Partition a-2 broker=5] Shrinking ISR from 5,6 to 5. Leader: (highWatermark: 50, endOffset: 90). Out of sync replicas: (brokerId: 6, endOffset: 50)."
		other   = "INFO [Partition b-0 broker=5] Shrinking ISR from 5,6 to 5."
		refused = "WARN [Partition a-2 broker=5] Failed to update ISR to PendingShrinkIsr(isr=Set(5, 6)) due to unexpected UNKNOWN_SERVER_ERROR. Retrying."
		reset   = "INFO [Partition a-2 broker=5] Failed to alter partition to PendingShrinkIsr(x) since the controller rejected the request with OPERATION_NOT_ATTEMPTED."
		written = "INFO [Partition a-2 broker=5] ISR updated to 5 (under-min-isr) and version updated to 5"
		dropped = "ISR 5,6 -> 5; broker 6 dropped out, 40 offsets behind"
	)
	history := func(log ...string) []*replay.Line { return leaders(logsOf(logOf(log...)), "a-2") }
	wantLines(t, history(shrinks), dropped)
	wantLines(t, history(shrinks, other, written), dropped)
	wantLines(t, history(known, shrinks, other, refused), "ISR 5,6", "drop broker 6 from the ISR, and the controller did not accept that: the ISR is still 5,6", "UNKNOWN_SERVER_ERROR")
	wantLines(t, history(shrinks, other, reset), "still 5,6")
	wantLines(t, history(known, shrinks), "ISR 5,6", "do not show that the controller accepted")
}
