package app

import (
	"fmt"
	"strings"

	"kstate/engine"
	"kstate/internal/kafka/security"
	"kstate/model"
	"kstate/model/znode"
)

// kstate's controller needs a broker ID that no broker uses, whether that broker is live or only has
// replicas. The search reads all topics and registrations, so it also rejects invalid ones.

// firstOwnID is the first ID that kstate tries for its controller. Kafka's generated broker IDs
// begin right after it, so the next ones may be taken.
const firstOwnID = 1000

// A TakenError reports that the ID requested for kstate's controller already belongs to a broker.
type TakenError struct {
	ID  int32
	Why string
}

func (e *TakenError) Error() string { return fmt.Sprintf("%d: %s", e.ID, e.Why) }

// chooseID returns the wanted ID, or a TakenError if that isn't free. If wanted is negative, it
// returns the first free ID from firstOwnID on. It also fails if the znodes that it reads show a problem
// for the controller: an invalid topic, or a broker without the inter-broker listener.
func (zr *znodeReader) chooseID(wanted int32, cfg engine.Config) (int32, error) {
	taken := takenIDs{}
	if err := taken.addReplicaHosts(zr, cfg.Fix); err != nil {
		return 0, err
	}
	if err := taken.addRegistered(zr, cfg.InterBrokerListener); err != nil {
		return 0, err
	}

	if wanted >= 0 {
		if why, isTaken := taken[wanted]; isTaken {
			return 0, &TakenError{ID: wanted, Why: why}
		}
		return wanted, nil
	}

	// If the controller is another kstate, its ID may be in no znode but /controller.
	controller, err := zr.controllerID()
	if err != nil {
		return 0, err
	}
	for id := int32(firstOwnID); ; id++ {
		if _, isTaken := taken[id]; !isTaken && id != controller {
			return id, nil
		}
	}
}

// takenIDs maps each broker ID that is in use to a sentence that says how it is used.
type takenIDs map[int32]string

// addReplicaHosts adds the IDs that replicas are assigned to. It fails if a topic's znode is invalid,
// unless the controller will skip that topic.
func (taken takenIDs) addReplicaHosts(zr *znodeReader, fixes engine.Fixes) error {
	topics, err := zr.topics()
	if err != nil {
		return err
	}

	for _, z := range topics {
		assignment, _, err := znode.DecodeTopic(z.Path, z.Data)
		if err != nil && !fixes.HalfDeletedTopics {
			return unstartable(err)
		}
		topic := znode.ChildName(z.Path)
		for _, p := range assignment.Partitions {
			for _, id := range p.Replicas {
				taken[id] = fmt.Sprintf("a broker with this id has replicas, for example of %s-%d", topic, p.Partition)
			}
		}
	}
	return nil
}

// addRegistered adds the IDs of the live brokers. It fails if a registration is invalid or lacks the
// inter-broker listener.
func (taken takenIDs) addRegistered(zr *znodeReader, interBrokerListener string) error {
	names, err := zr.children(znode.BrokerIDsPath)
	if err != nil {
		return err
	}
	paths := make([]string, len(names))
	for i, name := range names {
		paths[i] = znode.BrokerIDsPath + "/" + name
	}
	znodes, err := zr.get(paths...)
	if err != nil {
		return err
	}

	for i, path := range paths {
		z, ok := znodes[path]
		if !ok {
			continue // the broker has left since it was listed
		}
		id, ok := znode.ParseID(names[i])
		if !ok {
			return unstartable(fmt.Errorf("%s: %q is not a broker id", path, names[i]))
		}
		registration, err := znode.DecodeBroker(path, z.Data)
		if err != nil {
			return unstartable(err)
		}
		if _, ok := registration.Endpoint(interBrokerListener); !ok {
			return wrongListeners(id, registration.Broker, interBrokerListener)
		}
		taken[id] = "a broker with this id is registered"
	}
	return nil
}

// wrongListeners returns the error for a broker that lacks the inter-broker listener. The error
// lists the flags that kstate needs to control a broker with b's listeners.
func wrongListeners(id int32, b model.Broker, interBrokerListener string) error {
	var flags, protocols []string
	allPlaintext := true
	for _, e := range b.Endpoints {
		flags = append(flags, "--listener "+e.Listener+"://HOST:PORT")
		protocols = append(protocols, e.Listener+":"+e.Protocol)
		if security.Protocol(e.Protocol) != security.Plaintext {
			allPlaintext = false
		}
	}

	// Without TLS or SASL, two overrides can replace the broker's whole file.
	settings := "a broker's server.properties with --properties"
	if allPlaintext {
		settings += fmt.Sprintf(", or else --override listener.security.protocol.map=%s --override inter.broker.listener.name=NAME",
			strings.Join(protocols, ","))
	}
	return fmt.Errorf("broker %d has no listener %s (inter.broker.listener.name), only %s. Pass %s, and %s",
		id, interBrokerListener, joinEndpoints(b), strings.Join(flags, " "), settings)
}
