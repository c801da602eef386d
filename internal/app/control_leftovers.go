package app

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"kstate/engine"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// While kstate is the controller, the brokers' metadata lists it as a broker, so they may assign
// replicas of new topics to its ID. kstate repairs such assignments during its term. Leftovers are
// the replicas that are still on its ID afterwards. This file finds them and warns the operator.

const (
	// leftoversTimeout is how long the search for leftovers may delay kstate's exit.
	leftoversTimeout = 15 * time.Second
	// delistingPollPeriod is how often a broker is queried while its metadata lists kstate.
	delistingPollPeriod = 50 * time.Millisecond
	// maxLeftovers is how many partitions a warning names.
	maxLeftovers = 100
)

// notifyOfLeftovers shows any leftovers as notices. It is for a term that has ended without a
// repair, while kstate keeps running.
func (c *Control) notifyOfLeftovers() {
	c.awaitSuccessor()
	report := c.findLeftovers()

	// If kstate is the controller again, it may be repairing them. It checks again after that term.
	if controller, _ := c.reader().controllerID(); controller == c.id {
		return
	}
	for _, message := range report {
		oneLine := strings.ReplaceAll(message, "\n  ", " ")
		c.Session().Notify(model.Warn, text.Printable(oneLine))
	}
}

// findLeftovers returns messages that name the partitions with replicas on kstate's ID, and the
// command that repairs them.
func (c *Control) findLeftovers() (report []string) {
	zr := c.reader()
	stillListed := c.awaitDelisting(zr)
	topics, err := zr.topics()
	if err != nil {
		return c.unknownLeftovers(err)
	}

	names := partitionsOn(c.id, topics)
	if count := len(names); count > 0 {
		if count > maxLeftovers {
			names = append(names[:maxLeftovers], fmt.Sprintf("and %d more", count-maxLeftovers))
		}
		report = append(report,
			fmt.Sprintf("WARNING: brokers have placed replicas of %s on kstate's id %d: %s",
				text.Plural(count, "partition"), c.id, strings.Join(names, ", ")),
			fmt.Sprintf("to move the replicas off id %d:\n  kstate reassign --replace-broker %[1]d --allow-fewer-replicas %s",
				c.id, c.opt.ClusterFlags))
	}
	if stillListed {
		report = append(report,
			fmt.Sprintf("some brokers still list id %d and may place new replicas on it. Check later:\n  kstate audit %s",
				c.id, c.opt.ClusterFlags))
	}
	return report
}

// partitionsOn returns the names of the partitions that the topic znodes assign to a broker.
func partitionsOn(broker int32, topics []model.Znode) (names []string) {
	for _, z := range topics {
		assignment, _, _ := znode.DecodeTopic(z.Path, z.Data) // brokers don't write invalid znodes
		for _, p := range assignment.Partitions {
			if slices.Contains(p.Replicas, broker) {
				names = append(names, model.TP(znode.ChildName(z.Path), p.Partition).String())
			}
		}
	}
	return names
}

// unknownLeftovers returns the report for a search that failed with err.
func (c *Control) unknownLeftovers(err error) []string {
	return []string{fmt.Sprintf("kstate can't tell whether replicas are left on kstate's id %d (%v). See:\n  kstate audit %s",
		c.id, err, c.opt.ClusterFlags)}
}

// awaitDelisting waits until the next controller's metadata has reached the brokers. Until then,
// they count kstate as a broker when they create a topic. It reports whether some broker may still
// list kstate.
func (c *Control) awaitDelisting(zr *znodeReader) (stillListed bool) {
	ctx, cancel := context.WithTimeout(context.Background(), c.opt.atLeastMinTimeout(successorTimeout))
	defer cancel()

	brokers, _ := zr.registeredBrokers() // the caller's next read reports a failure
	if controller, _ := zr.controllerID(); controller == engine.NoController {
		return len(brokers) > 0 // nobody is there to send them new metadata
	}

	var listed atomic.Bool
	var wg sync.WaitGroup
	for _, b := range brokers {
		wg.Go(func() {
			if c.staysListedBy(ctx, b) {
				listed.Store(true)
			}
		})
	}
	wg.Wait()
	return listed.Load()
}

// staysListedBy polls b's metadata until that no longer lists kstate, a query fails or ctx ends. It
// reports whether the last response listed kstate, and returns false if there was no response.
func (c *Control) staysListedBy(ctx context.Context, b model.Broker) (listed bool) {
	node, err := newBrokerClient(b, c.opt.Settings)
	if err != nil {
		return false
	}
	defer node.Close()

	for {
		brokers, err := node.Brokers(ctx)
		if err != nil {
			return listed
		}
		_, listed = brokers[c.id]
		if !listed {
			return false
		}
		time.Sleep(delistingPollPeriod)
	}
}
