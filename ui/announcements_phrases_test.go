package ui

import (
	"regexp"
	"strconv"
	"strings"

	"kstate/model/znode"
)

// For TestStepDoesOnlyWhatWasAnnounced, this file reads the two rows in which the Step view describes the
// next step in words. Next says what the controller will do, and Effect says what follows:
//
//	Next ═  Elect broker 1 for orders-0 (strategy: offline): leader epoch 0 → 1, ISR 1,2.
//	Effect  Writes to ZooKeeper and notifies brokers 1, 2 and 4.
//
// announcements_planted_test.go guards against rewording that would switch off an oracle.

// nextRowsPattern captures the text of both rows, up to the pane's border. Effect may be missing.
var nextRowsPattern = regexp.MustCompile(`(?m)^ Next ═  ([^│\n]*)[^\n]*\n(?: Effect +([^│\n]*))?`)

// nextAndEffectRows returns the text of the two rows on a screen.
func (s *randomStepper) nextAndEffectRows(screen string) (next, effect string) {
	match := nextRowsPattern.FindStringSubmatch(screen)
	if match == nil {
		s.t.Fatalf("the screen has no row Next:\n%s", screen)
	}
	return match[1], match[2]
}

// anyPhrase returns a regular expression that matches any of the given ones.
func anyPhrase(patterns ...string) *regexp.Regexp {
	return regexp.MustCompile(strings.Join(patterns, "|"))
}

// The ways in which the rows announce something.
var (
	writePhrases = anyPhrase(
		`^Remove znodes`,
		`Writes to ZooKeeper`,
		`Fails to write to ZooKeeper`,
		`(Writes|Deletes) \d+ `,
		`(leader|leader epoch|ISRs?) in ZooKeeper`, // Updates the ISR in ZooKeeper
		`NO WAY BACK +Records`,                     // NO WAY BACK  Records can be lost
	)
	isrChangePhrases = anyPhrase(
		`Updates the ISR`,
		`Bumps the leader epoch`,
		`from \d+ ISRs?`, // Drops broker 1 from 2 ISRs
	)
	requestPhrases = anyPhrase(
		`^(Tell|Ask) `, // Ask broker 1 to delete 3 replicas
		`[Nn]otifie[sd]`,
		`[Ss]tops replicas`,
		`brokers (to|will) delete`,
		`Sends `,
	)

	// These name the znode that is written, but not the purpose of the write.
	bareZnodePhrases = regexp.MustCompile(`^(Write|Create|Delete) (/|the state|the assignment)`)
)

// An announcedElection has the details of one partition's election, as the screen words them.
type announcedElection struct {
	leader, partition, oldEpoch, newEpoch, isr string
}

// Elect broker 1 for orders-0 (strategy: offline): leader epoch 0 → 1, ISR 1,2.
var singleElectionPhrase = regexp.MustCompile(`^Elect broker (\d+) for (\S+) \(.*: leader epoch (\d+) → (\d+), ISR ([\d,]+)\.`)

func parseSingleElection(sentences string) (announcedElection, bool) {
	m := singleElectionPhrase.FindStringSubmatch(sentences)
	if m == nil {
		return announcedElection{}, false
	}
	return announcedElection{leader: m[1], partition: m[2], oldEpoch: m[3], newEpoch: m[4], isr: m[5]}, true
}

// Elect leaders for 96 partitions
var electionCountPhrase = regexp.MustCompile(`^Elect (?:leaders|a leader) for (\d+) partition`)

func parseElectionCount(sentences string) (partitions int, ok bool) {
	match := electionCountPhrase.FindStringSubmatch(sentences)
	if match == nil {
		return 0, false
	}
	partitions, _ = strconv.Atoi(match[1])
	return partitions, true
}

// notifies brokers 1, 2 and 4
var recipientsPhrase = regexp.MustCompile(`[Nn]otifies brokers? \d+((, | and )\d+)*`)

// parseRecipients returns the brokers that the sentences list as being notified, if any.
func parseRecipients(sentences string) []int32 {
	var brokers []int32
	for _, digits := range digitsRegexp.FindAllString(recipientsPhrase.FindString(sentences), -1) {
		id, _ := znode.ParseID(digits)
		brokers = append(brokers, id)
	}
	return brokers
}
