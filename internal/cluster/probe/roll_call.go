package probe

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/internal/util/progress"
	"kstate/model"
)

// CallRoll tests that every broker responds, in a cluster whose controller is in KRaft mode. It begins with
// the brokers that are registered in ZooKeeper, or else with the bootstrap servers. Brokers in KRaft mode have
// no registration, so their addresses come from the metadata of the others.
//
// It returns nil if it has no address to begin with. An unresponsive broker is not an error.
func (p *Prober) CallRoll(ctx context.Context, cluster *state.Cluster) (state.RollCall, error) {
	r := &round{Prober: p, cluster: cluster, view: cluster.View(), byID: map[int32]*broker{}}
	if r.listeners() == nil && len(p.Bootstrap) == 0 {
		return nil, nil
	}

	r.task = progress.Begin(ctx, "asking the brokers", progress.Brokers)
	defer r.task.End()

	err := r.callEveryBroker(ctx)
	if err == nil && r.hasLostNetwork(ctx) {
		err = errors.New("they stopped answering while they were asked")
	}
	r.close()
	if err != nil {
		return nil, err
	}

	roll := state.RollCall{}
	for _, b := range r.brokers {
		roll[b.id] = &state.BrokerAnswer{Listener: b.Listener, Address: b.Address, Contact: b.Contact, Err: b.Err}
	}
	if roll.Reached() {
		r.addUnlisted(roll)
	}
	return roll, nil
}

// callEveryBroker adds each broker whose address can be found to the round, and calls it.
func (r *round) callEveryBroker(ctx context.Context) error {
	registered, err := r.registeredBrokers(ctx)
	if err != nil {
		return err
	}
	listed := r.callTogether(ctx, registered)

	if !r.anyBrokerHas(state.Answered) && len(r.Bootstrap) > 0 {
		metadata, err := r.metadataOfBootstrap(ctx)
		if err != nil {
			return err
		}
		listed = metadata.Brokers
	}

	// A broker's metadata may be stale, so those that it leads to can know of still others.
	for len(listed) > 0 {
		listed = r.callTogether(ctx, r.addListed(listed))
	}
	if len(r.brokers) == 0 {
		return errors.New("the bootstrap server lists no broker, so no controller has reached it yet")
	}
	return nil
}

// registeredBrokers adds the brokers that have an address in ZooKeeper to the round, and returns them.
func (r *round) registeredBrokers(ctx context.Context) ([]*broker, error) {
	if r.listeners() == nil {
		return nil, nil
	}

	listener, _, err := r.chooseListener(ctx)
	if errors.Is(err, ErrNoBootstrap) {
		// The bootstrap server may be the very broker that has failed, which is no reason to leave out the others.
		if guessed, guessErr := r.listenerOfProtocol(noListener); guessErr == nil {
			listener, err = guessed, nil
		}
	}
	if err != nil {
		return nil, err
	}

	r.listener = listener
	for _, registration := range r.view.Brokers() {
		if len(registration.Endpoints) > 0 {
			r.addBroker(r.newBroker(&registration, listener))
		}
	}
	return slices.Clone(r.brokers), nil
}

// addListed adds the brokers from a metadata response that the round doesn't have yet, and returns them.
func (r *round) addListed(listed []kmsg.MetadataResponseBroker) (added []*broker) {
	const noRegistration = 0
	for _, entry := range listed {
		if r.byID[entry.NodeID] != nil {
			continue
		}

		b := r.newBrokerAt(entry.NodeID, noRegistration, addressOf(entry.Host, entry.Port))
		b.Listener = r.listener
		r.addBroker(b)
		added = append(added, b)
	}
	return added
}

// callTogether calls the given brokers concurrently, and returns all the brokers that their metadata lists.
func (r *round) callTogether(ctx context.Context, brokers []*broker) (listed []kmsg.MetadataResponseBroker) {
	r.task.Set(len(r.brokers)-len(brokers), len(r.brokers))

	var wg sync.WaitGroup
	for _, b := range brokers {
		wg.Go(func() {
			r.call(ctx, b)
			r.task.Add(1)
		})
	}
	wg.Wait()

	for _, b := range brokers {
		listed = append(listed, b.advertisedBrokers...)
	}
	return listed
}

// call tests that b responds to the two requests with which every client begins. Neither needs a permission.
func (r *round) call(ctx context.Context, b *broker) {
	r.greet(ctx, b)
	metadata := b.sendMetadata(ctx, metadataRequest(nil))
	if metadata == nil {
		if b.Contact == state.Answered {
			b.setContact(state.Rejected, "it gives no usable response to Metadata")
		}
		return
	}

	if why := r.clusterMismatch(metadata); why != "" {
		b.dropAnswers(why)
		return
	}
	b.advertisedBrokers = metadata.Brokers
}

// addUnlisted adds the brokers that the znodes know of, but whose address no broker has revealed.
func (r *round) addUnlisted(roll state.RollCall) {
	known := slices.Concat(r.view.Assigned(), r.view.Live())
	for _, id := range model.Without(known, state.BrokerAnswers{Brokers: roll}.IDs()) {
		if r.view.IsLive(id) {
			// It may have stopped a moment ago, but it may also just lack the listener.
			roll[id] = &state.BrokerAnswer{Contact: state.NoListener, Err: "the other brokers list no address for it"}
		} else {
			roll[id] = &state.BrokerAnswer{Contact: state.Unreachable, Err: "the other brokers no longer list it"}
		}
	}
}
