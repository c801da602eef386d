package rules

import (
	"fmt"
	"net"
	"slices"
	"strconv"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// AddressNotRoutable is the kind of finding about the address that a broker advertises.
const AddressNotRoutable Kind = "address-not-routable"

var addressRules = []Rule{
	{
		Kind: AddressNotRoutable, Severity: model.SeverityError, Needs: state.LiveBrokers | state.Registrations,
		Means: "a broker advertises a loopback, wildcard or link-local address, and other brokers do not (a warning if only clients use that listener; info while it is in sync and no deletion waits for it)",
		Many:  "brokers advertise an address that no other machine can reach",
		Cluster: func(r *finder) {
			for _, id := range sorted(r.localAddresses()) {
				bad := r.localAddresses()[id]
				switch f := r.add(model.Finding{Broker: &id, Endpoint: addressOf(bad.Endpoint)}, "%s", bad); {
				case !bad.interBroker:
					f.Severity = model.SeverityWarning
				case r.seemsReached(id):
					f.Severity = model.SeverityInfo
				}
			}
		},
		Root:  kindAndBrokerAsRoot,
		Since: func(_ *knownCluster, f *model.Finding) []string { return []string{model.BrokerIDPath(*f.Broker)} },
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			*x = e.addressCause(e.localAddresses()[*f.Broker])
			x.Holds = f.Severity == model.SeverityError
		},
		Remedies: only(func(_ *adviser, f *model.Finding) Plan {
			return correctAddress(*f.Broker)
		}),
	},
}

// localAddress is an endpoint that only the broker's own machine can reach.
type localAddress struct {
	broker int32
	model.Endpoint
	interBroker bool // the controller and followers use it
}

// addressOf is an endpoint as host:port.
func addressOf(e model.Endpoint) string { return net.JoinHostPort(e.Host, strconv.Itoa(int(e.Port))) }

func (a localAddress) String() string {
	if a.interBroker {
		return fmt.Sprintf("broker %d advertises %s, where no other machine can reach it", a.broker, addressOf(a.Endpoint))
	}
	return fmt.Sprintf("broker %d advertises %s for listener %s, where clients on other machines cannot reach it", a.broker, addressOf(a.Endpoint), model.Printable(a.Listener))
}

// IsLocalHost is state.IsLocalHost.
func IsLocalHost(host string) bool { return state.IsLocalHost(host) }

func (c *knownCluster) findLocalAddresses() map[int32]localAddress {
	found := map[int32]localAddress{}
	for id, a := range state.LocalAddresses(c.view, c.interBrokerListener()) {
		found[id] = localAddress{id, a.Endpoint, a.InterBroker}
	}
	return found
}

// seemsReached tells that a broker's address has done no harm so far: the brokers may share a machine.
func (r *finder) seemsReached(id int32) bool {
	for topic := range r.view.TopicsToBeDeleted.All() {
		if slices.Contains(r.hosts(topic), id) {
			return false
		}
	}
	return r.replication().synced[id] && r.replication().behind[id] == 0
}

// interBrokerListener may be a guess.
func (c *knownCluster) interBrokerListener() string {
	return c.znodes.Config().Listener()
}

// outOfReach tells whether the other brokers can't connect to this one, by its address.
func (c *knownCluster) outOfReach(id int32) (localAddress, bool) {
	a := c.localAddresses()[id]
	return a, a.interBroker
}

func (adv *adviser) addressCause(a localAddress) model.Cause {
	return model.Cause{What: string(AddressNotRoutable), Subject: a.String(), Holds: true, BlockedBy: []string{because(a.broker)},
		Evidence: []model.Evidence{adv.registration(a.broker, adv.view.Broker(a.broker))},
		Resumes:  adv.hints(correctAddress(a.broker))}
}

// unreachableHosts are the addresses of the brokers with a replica of a topic that the controller
// can't tell to delete it. The controller does reach its own broker.
func (c *knownCluster) unreachableHosts(topic string) (out []localAddress) {
	if len(c.localAddresses()) == 0 {
		return nil
	}
	for _, id := range c.hosts(topic) {
		if a, cut := c.outOfReach(id); cut && id != c.status().ID {
			out = append(out, a)
		}
	}
	return out
}

// unreachableReplicas has a cause for each of the unreachableHosts.
func (e *explainer) unreachableReplicas(topic string) (out []model.Cause) {
	for _, a := range e.unreachableHosts(topic) {
		x := e.addressCause(a)
		x.Subject += ", so the controller cannot tell it to delete its replicas; another controller could not reach it either"
		out = append(out, x)
	}
	return out
}

func correctAddress(id int32) Plan {
	return startByHand([]int32{id}, "set advertised.listeners of broker %d to an address that other machines can reach, and restart it", id)
}
