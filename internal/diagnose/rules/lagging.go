package rules

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/term"
	"kstate/model"
)

// Why a replica is out of sync although its broker is up, as far as other znodes or the brokers show it.

// ReplicationThrottled is the word for a cause: a limit slows a replica that is out of sync.
const ReplicationThrottled = "replication-throttled"

// hindrance is what keeps an online replica of an online partition from catching up, and what cures that;
// nil if nothing shows that.
func (adv *adviser) hindrance(tp model.TopicPartition, p *model.Partition, id int32) (*model.Cause, []Plan) {
	b := adv.blockageOf(tp, id)
	if b == nil {
		return adv.describeHindrance(tp, p, id)
	}
	headline, _ := adv.describeBlockage(b)
	return &model.Cause{What: string(b.kind), Subject: headline, Evidence: adv.logEndEvidence(tp)}, adv.curesOf(b)
}

// evidentHindrance is the kind of a hindrance that shows without watching the replica; empty if there is none.
func (c *knownCluster) evidentHindrance(tp model.TopicPartition, p *model.Partition, id int32) Kind {
	if c.stopped(id) {
		return ListenerUnreachable
	}
	if _, cut := c.cutOff(p, id); cut {
		return AddressNotRoutable
	}
	if _, found := c.tooOldToCopy(p, id); found {
		return ProtocolUnsupported
	}
	if kind := c.outOfAction(id); kind != "" {
		return kind
	}
	if log, _ := c.answers().Log(id, tp); log.Unserved && c.answer(id) != nil {
		return StrayReplica
	}
	if len(c.limits(tp, p.Leader(), id)) > 0 {
		return ReplicationThrottled
	}
	return ""
}

// describeHindrance is hindrance for an evident one.
func (adv *adviser) describeHindrance(tp model.TopicPartition, p *model.Partition, id int32) (*model.Cause, []Plan) {
	kind := adv.evidentHindrance(tp, p, id)
	switch {
	case kind == "":
		return nil, nil
	case adv.stopped(id):
		return &model.Cause{What: string(kind), Subject: stoppedText(id)}, nil
	case kind == AddressNotRoutable:
		a, _ := adv.cutOff(p, id)
		return new(adv.addressCause(a)), []Plan{correctAddress(a.broker)}
	case kind == ProtocolUnsupported:
		old, _ := adv.tooOldToCopy(p, id)
		return &model.Cause{What: string(kind), Subject: adv.protocolText(old)}, adv.matchProtocols(old)
	case kind == StrayReplica:
		log, _ := adv.answers().Log(id, tp)
		return new(adv.oldLogCause(id, tp, log)), adv.removeOldLog(id, tp, log)
	case kind != ReplicationThrottled:
		return &model.Cause{What: string(kind), Subject: adv.mayLead(id).Why}, []Plan{seeBroker(id)}
	}
	limits := adv.limits(tp, p.Leader(), id)
	x := &model.Cause{What: ReplicationThrottled, Subject: "its replication is throttled: " + limits[0].String(), Evidence: adv.limitEvidence(tp, limits)}
	return x, []Plan{adv.removeLimits(limits, id)}
}

// cutOff finds the address that keeps a follower from copying: with its own it is not told whom to
// follow, and at its leader's it can't fetch.
func (c *knownCluster) cutOff(p *model.Partition, follower int32) (localAddress, bool) {
	if a, cut := c.outOfReach(follower); cut && follower != c.status().ID {
		return a, true
	}
	return c.outOfReach(p.Leader())
}

// firstHindrance is that of the first few partitions with which a broker is behind. all tells that each has one.
func (adv *adviser) firstHindrance(id int32, lagging []model.TopicPartition) (first *model.Cause, cures []Plan, all bool) {
	all = len(lagging) > 0
	for _, tp := range term.First(lagging, numbersShown) {
		why, cure := adv.hindrance(tp, adv.view.Partition(tp), id)
		if first == nil {
			first, cures = why, cure
		}
		all = all && why != nil
	}
	return first, cures, all
}

// blameHindrance adds its evidence to a cause that says that a broker is behind with these partitions.
func (e *explainer) blameHindrance(x *model.Cause, id int32, lagging []model.TopicPartition) {
	if first, _, _ := e.firstHindrance(id, lagging); first != nil {
		x.Evidence = append(x.Evidence, first.Evidence...)
	}
}

// hindranceRoot is the field Because of a finding about replicas that are out of sync.
func (r *finder) hindranceRoot(tp model.TopicPartition, p *model.Partition, out []int32) string {
	for _, id := range out {
		if a, cut := r.cutOff(p, id); cut {
			return rootOf(AddressNotRoutable, a.broker)
		}
		if old, found := r.tooOldToCopy(p, id); found {
			return rootOf(ProtocolUnsupported, old)
		}
		if len(r.limits(tp, p.Leader(), id)) > 0 {
			return throttleRoot(tp.Topic)
		}
	}
	return r.blockageOf(tp, out...).root()
}

func throttleRoot(topic string) string { return "throttle:" + topic }

// limit is a rate that applies to the copying of a partition. Kafka: ReplicationQuotaManager.
type limit struct {
	side   throttleSide
	broker int32
	rate   int64 // bytes a second
	path   string
	// doubtful is a rate for all brokers, if they may be too old to honour one.
	doubtful bool
}

// throttleSide is the first word of the settings of a throttle.
type throttleSide string

const (
	leaderSide   throttleSide = "leader"
	followerSide throttleSide = "follower"
)

func (s throttleSide) listKey() string { return string(s) + ".replication.throttled.replicas" }

func (l limit) key() string { return string(l.side) + ".replication.throttled.rate" }

func (l limit) String() string {
	verb := "copies"
	if l.side == leaderSide {
		verb = "sends"
	}
	text := fmt.Sprintf("broker %d %s at most %d bytes a second (%s)", l.broker, verb, l.rate, l.key())
	if l.doubtful {
		text += ", if it honours a rate for all brokers, as Kafka does from 3.9 on"
	}
	return text
}

// limits are those on the way from a leader to these followers, the tightest first. They apply to
// every replica that is out of sync, not only to one that is being added.
// Kafka: ReplicaManager.shouldLeaderThrottle, ReplicaFetcherThread.shouldFollowerThrottle.
func (c *knownCluster) limits(tp model.TopicPartition, leader int32, followers ...int32) (out []limit) {
	if len(c.topicSettings(tp.Topic)) == 0 {
		return nil
	}
	look := func(side throttleSide, broker int32) {
		if !listsReplica(c.topicSettings(tp.Topic)[side.listKey()], tp.Partition, broker) {
			return
		}
		l := limit{side: side, broker: broker}
		setting := c.settings.Find(l.key(), "", broker)
		rate, err := strconv.ParseInt(strings.TrimSpace(setting.Value), 10, 64)
		if path := setting.Path; path != "" && err == nil && rate < math.MaxInt64 { // which stands for no limit
			l.rate, l.path = rate, path
			l.doubtful = path == model.BrokerDefaultConfigPath() && !c.release().Has(model.IBP_3_9_IV0)
			out = append(out, l)
		}
	}
	look(leaderSide, leader)
	for _, id := range followers {
		look(followerSide, id)
	}
	slices.SortStableFunc(out, func(a, b limit) int { return cmp.Compare(a.rate, b.rate) })
	return out
}

// listsReplica reads a list of throttled replicas, such as 0:1,1:2 or *.
func listsReplica(list string, partition, broker int32) bool {
	if list == "" {
		return false
	}
	wanted := fmt.Sprintf("%d:%d", partition, broker)
	for entry := range strings.SplitSeq(list, ",") {
		if entry = strings.TrimSpace(entry); entry == "*" || entry == wanted {
			return true
		}
	}
	return false
}

// limitEvidence has the rates, and then the lists that make them apply.
func (c *knownCluster) limitEvidence(tp model.TopicPartition, limits []limit) (out []model.Evidence) {
	var lists []string
	for _, l := range limits {
		out, lists = append(out, c.at(l.path, l.String(), "")), append(lists, l.side.listKey())
	}
	slices.Sort(lists)
	return append(out, c.at(model.TopicConfigPath(tp.Topic), tp.String()+" is in "+strings.Join(slices.Compact(lists), " and "), ""))
}
