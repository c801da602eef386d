package wire

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// alterUserScramCredentialsAPI handles AlterUserScramCredentials. Brokers leave this request to the
// controller, so it can't be forwarded. It doesn't go through the engine either, because the
// engine's inputs are recorded and displayed, and credentials are secret.
// Kafka: KafkaApis.handleAlterUserScramCredentialsRequest.
func alterUserScramCredentialsAPI() api {
	return localAPI(upToVersion(0), func(c *call, q *kmsg.AlterUserSCRAMCredentialsRequest) kmsg.Response {
		out := q.ResponseKind().(*kmsg.AlterUserSCRAMCredentialsResponse)
		changes := scramChanges(q)
		for _, user := range slices.Sorted(maps.Keys(changes)) {
			change := changes[user]
			code, text := change.errorCode, change.errorText
			switch {
			case !c.allowedOnCluster(security.Alter):
				code, text = model.ErrClusterAuthorizationFailed, *clusterDeniedText
			case code == model.ErrNone:
				code, text = c.conn.server.opt.AlterScram(user, change.credentials)
			}

			r := kmsg.NewAlterUserSCRAMCredentialsResponseResult()
			r.User = user
			r.ErrorCode = int16(code)
			r.ErrorMessage = errorMessage(code, text)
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
	errorCode   model.KafkaError
	errorText   string
}

// scramChanges groups a request's changes by user.
func scramChanges(q *kmsg.AlterUserSCRAMCredentialsRequest) map[string]*scramChange {
	changes := map[string]*scramChange{}
	changeFor := func(user string) *scramChange {
		if changes[user] == nil {
			changes[user] = &scramChange{credentials: map[security.Mechanism]string{}}
		}
		return changes[user]
	}

	for _, deletion := range q.Deletions {
		changeFor(deletion.Name).add(deletion.Name, deletion.Mechanism, nil)
	}
	for _, upsertion := range q.Upsertions {
		changeFor(upsertion.Name).add(upsertion.Name, upsertion.Mechanism, &upsertion)
	}
	return changes
}

// add validates and records the change of one credential, which is a deletion if upsertion is nil.
// Kafka: ZkAdminManager.alterUserScramCredentials.
func (s *scramChange) add(user string, mechanism int8, upsertion *kmsg.AlterUserSCRAMCredentialsRequestUpsertion) {
	m, known := scramMechanisms[mechanism]
	_, alreadyChanged := s.credentials[m]
	switch {
	case user == "":
		s.errorCode, s.errorText = errUnacceptableCredential, "Username must not be empty"
	case !known:
		s.errorCode, s.errorText = errUnsupportedSaslMechanism, "Unknown SCRAM mechanism"
	case upsertion != nil && upsertion.Iterations < security.MinScramIterations:
		s.errorCode, s.errorText = errUnacceptableCredential, "Too few iterations"
	case upsertion != nil && upsertion.Iterations > security.MaxScramIterations:
		s.errorCode, s.errorText = errUnacceptableCredential, "Too many iterations"
	case alreadyChanged:
		s.errorCode, s.errorText = errDuplicateResource, "A user credential cannot be altered twice in the same request"
	case upsertion == nil:
		s.credentials[m] = ""
	default:
		s.credentials[m] = security.NewScramCredential(m, upsertion.Salt, upsertion.SaltedPassword, upsertion.Iterations).Encode()
	}
}
