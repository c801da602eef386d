package probe

import (
	"maps"
	"sync"

	"kstate/internal/cluster/state"
	"kstate/internal/kafka/client"
)

// A Memory keeps repeated queries from filling the brokers' logs. A broker logs each failed login, each
// denied request and each Kerberos login. So a Prober with a Memory repeats nothing that a broker has
// refused, and keeps its Kerberos connections. A broker that restarts gets a fresh start.
//
// The zero value is ready to use, and a nil Memory remembers nothing. It is safe for concurrent use.
type Memory struct {
	mu        sync.Mutex
	byAddress map[string]remembered
}

// remembered is what a Memory holds about the broker at one address.
type remembered struct {
	epoch   int64 // identifies the broker's registration
	refused refusals
	idle    *client.Node // a connection that no round is using; may be nil
}

// refusals lists what a broker has refused.
type refusals struct {
	login     string                    // why the login or the TLS handshake failed; "" if it didn't
	questions map[state.Question]string // the reason for each question that was denied, even in part
	topics    map[string]bool           // the topics that kstate may not describe
}

func (r refusals) clone() refusals {
	return refusals{login: r.login, questions: maps.Clone(r.questions), topics: maps.Clone(r.topics)}
}

func (r *refusals) addQuestion(about state.Question, why string) {
	if r.questions == nil {
		r.questions = map[state.Question]string{}
	}
	r.questions[about] = why
}

func (r *refusals) addTopic(topic string) {
	if r.topics == nil {
		r.topics = map[string]bool{}
	}
	r.topics[topic] = true
}

// take returns what is known about a broker. The caller owns the idle connection, if there is one.
func (m *Memory) take(address string, epoch int64) remembered {
	if m == nil {
		return remembered{}
	}
	m.mu.Lock()
	defer m.mu.Unlock()

	known, found := m.byAddress[address]
	if !found || known.epoch != epoch {
		return remembered{}
	}
	m.byAddress[address] = remembered{epoch: epoch, refused: known.refused}
	known.refused = known.refused.clone()
	return known
}

// put replaces what is known about a broker, and takes over the idle connection.
func (m *Memory) put(address string, latest remembered) {
	if m == nil {
		latest.closeIdle()
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()

	if m.byAddress == nil {
		m.byAddress = map[string]remembered{}
	}
	m.byAddress[address].closeIdle()
	m.byAddress[address] = latest
}

func (r remembered) closeIdle() {
	if r.idle != nil {
		r.idle.Close()
	}
}

// Forget makes the next queries try everything again, for example after the operator has added an ACL.
func (p *Prober) Forget() {
	m := p.Memory
	if m == nil {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()

	for _, known := range m.byAddress {
		known.closeIdle()
	}
	m.byAddress = nil
}
