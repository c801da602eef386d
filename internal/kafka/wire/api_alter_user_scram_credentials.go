package wire

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// alterUserScramCredentialsAPI: brokers leave this request to the controller, so it
// cannot be passed on to one. It does not go through the engine either: what the engine
// gets is recorded and shown, and this is secret. Kafka:
// KafkaApis.handleAlterUserScramCredentialsRequest.
func alterUserScramCredentialsAPI() api {
	return localAPI(0, 0, func(c *call, q *kmsg.AlterUserSCRAMCredentialsRequest) kmsg.Response {
		server := c.conn.server
		out := q.ResponseKind().(*kmsg.AlterUserSCRAMCredentialsResponse)
		changes := scramChanges(q)
		for _, user := range slices.Sorted(maps.Keys(changes)) {
			code, text := changes[user].refused, changes[user].why
			switch {
			case !c.mayCluster(security.Alter):
				code, text = model.ErrClusterAuthorizationFailed, *clusterDeniedText
			case code == model.ErrNone:
				code, text = server.opt.AlterScram(user, changes[user].credentials)
			}
			r := kmsg.NewAlterUserSCRAMCredentialsResponseResult()
			r.User, r.ErrorCode, r.ErrorMessage = user, int16(code), errorMessage(code, text)
			out.Results = append(out.Results, r)
		}
		return out
	})
}

// scramMechanisms are the mechanisms by their number in the protocol.
var scramMechanisms = map[int8]security.Mechanism{1: security.ScramSHA256, 2: security.ScramSHA512}

// A scramChange holds the SCRAM credential changes requested for one user, or the reason they were
// rejected. Credentials are encoded as in ZooKeeper, and an empty string deletes one.
type scramChange struct {
	credentials map[security.Mechanism]string
	refused     model.KafkaError
	why         string
}

// scramChanges groups a request by user.
func scramChanges(q *kmsg.AlterUserSCRAMCredentialsRequest) map[string]*scramChange {
	out := map[string]*scramChange{}
	of := func(user string) *scramChange {
		if out[user] == nil {
			out[user] = &scramChange{credentials: map[security.Mechanism]string{}}
		}
		return out[user]
	}
	for _, x := range q.Deletions {
		of(x.Name).add(x.Name, x.Mechanism, nil)
	}
	for _, x := range q.Upsertions {
		of(x.Name).add(x.Name, x.Mechanism, &x)
	}
	return out
}

// add adds one credential, which is deleted if set is nil.
// Kafka: ZkAdminManager.alterUserScramCredentials.
func (s *scramChange) add(user string, mechanism int8, set *kmsg.AlterUserSCRAMCredentialsRequestUpsertion) {
	m, known := scramMechanisms[mechanism]
	_, twice := s.credentials[m]
	switch {
	case user == "":
		s.refused, s.why = errUnacceptableCredential, "Username must not be empty"
	case !known:
		s.refused, s.why = errUnsupportedSaslMechanism, "Unknown SCRAM mechanism"
	case set != nil && set.Iterations < security.MinScramIterations:
		s.refused, s.why = errUnacceptableCredential, "Too few iterations"
	case set != nil && set.Iterations > security.MaxScramIterations:
		s.refused, s.why = errUnacceptableCredential, "Too many iterations"
	case twice:
		s.refused, s.why = errDuplicateResource, "A user credential cannot be altered twice in the same request"
	case set == nil:
		s.credentials[m] = ""
	default:
		s.credentials[m] = security.NewScramCredential(m, set.Salt, set.SaltedPassword, set.Iterations).Encode()
	}
}
