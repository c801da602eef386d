package replay

import (
	"fmt"
	"regexp"
	"strconv"

	"kstate/internal/logs/logtext"
	"kstate/model"
)

// An isrProposalDetails holds what a leader logs only when it proposes an ISR change, and not when
// the change is written. Newer releases include the log end offsets, all on one line:
//
//	Shrinking ISR from 5,6 to 5. Leader: (highWatermark: 50, endOffset: 90).
//	Out of sync replicas: (brokerId: 6, endOffset: 50).
type isrProposalDetails struct {
	oldISR        []int32
	lagByFollower map[int32]int64 // in offsets, for the dropped followers; nil if not logged
}

var (
	leaderEndOffset   = regexp.MustCompile(`^\. Leader: \(highWatermark: \d+, endOffset: (\d+)`)
	followerEndOffset = regexp.MustCompile(`brokerId: (\d+), endOffset: (\d+)`)
)

// parseFollowerLags returns how many offsets each lagging follower is behind the leader, given the
// text after the new ISR in a proposal. It returns nil if the text lacks the leader's end offset.
func parseFollowerLags(text string) map[int32]int64 {
	leader := leaderEndOffset.FindStringSubmatch(text)
	if leader == nil {
		return nil
	}
	leaderEnd, _ := strconv.ParseInt(leader[1], 10, 64)

	lags := map[int32]int64{}
	for _, follower := range followerEndOffset.FindAllStringSubmatch(text, -1) {
		id := logtext.Number(follower[1])
		followerEnd, _ := strconv.ParseInt(follower[2], 10, 64)
		if followerEnd < leaderEnd {
			lags[id] = leaderEnd - followerEnd
		}
	}
	return lags
}

// describe describes the change between two states, with the lag of each dropped follower if known:
//
//	leader 5, ISR 5,6 -> 5; broker 6 dropped out, 40 offsets behind
//
// If before is nil, it is taken to differ from after only in its ISR.
func (d *isrProposalDetails) describe(before, after *model.LeaderIsrAndControllerEpoch) string {
	if before == nil {
		before = new(*after)
		before.ISR = d.oldISR
	}

	text := describeLeadershipChange(before, after)
	for _, id := range model.Without(d.oldISR, after.ISR) {
		if lag := d.lagByFollower[id]; lag > 0 {
			text += fmt.Sprintf("; broker %d dropped out, %d offsets behind", id, lag)
		}
	}
	return text
}
