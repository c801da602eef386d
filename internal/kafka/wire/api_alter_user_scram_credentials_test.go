package wire

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// These tests send one AlterUserScramCredentials request with both valid and invalid changes. The
// rig is in server_helpers_test.go.

// Kafka's codes for SCRAM mechanisms.
const (
	scramSHA256Code  = 1
	scramSHA512Code  = 2
	unknownScramCode = 3
)

var (
	scramSalt           = []byte("salt")
	scramSaltedPassword = make([]byte, 64)
)

func newAlterScramRequest() *kmsg.AlterUserSCRAMCredentialsRequest {
	request := kmsg.NewPtrAlterUserSCRAMCredentialsRequest()
	request.Upsertions = []kmsg.AlterUserSCRAMCredentialsRequestUpsertion{
		{Name: "ann", Mechanism: scramSHA256Code, Iterations: 4096},
		{Name: "ann", Mechanism: scramSHA512Code, Iterations: 8192},
		{Name: "bob", Mechanism: scramSHA512Code, Iterations: 100},
		{Name: "", Mechanism: scramSHA256Code, Iterations: 4096},
		{Name: "cat", Mechanism: unknownScramCode, Iterations: 4096},
		{Name: "dan", Mechanism: scramSHA256Code, Iterations: 4096},
		{Name: "dan", Mechanism: scramSHA256Code, Iterations: 4096},
		{Name: "fay", Mechanism: scramSHA256Code, Iterations: 16385},
	}
	for i := range request.Upsertions {
		request.Upsertions[i].Salt = scramSalt
		request.Upsertions[i].SaltedPassword = scramSaltedPassword
	}
	request.Deletions = []kmsg.AlterUserSCRAMCredentialsRequestDeletion{{Name: "eve", Mechanism: scramSHA256Code}}
	return request
}

// A scramStore records the changes that the server makes, by user. An empty credential is a deletion.
type scramStore map[string]map[security.Mechanism]string

func withScramStore(store scramStore) func(*ServerOptions) {
	return func(o *ServerOptions) {
		o.AlterScram = func(user string, credentials map[security.Mechanism]string) (model.KafkaError, string) {
			store[user] = credentials
			return model.ErrNone, ""
		}
	}
}

// An invalid change is rejected along with that user's other changes, but doesn't affect other users.
func TestAlterUserScramCredentials(t *testing.T) {
	store := scramStore{}
	client := startServer(t, withScramStore(store)).connect(t)

	response := roundTrip[*kmsg.AlterUserSCRAMCredentialsResponse](client, newAlterScramRequest(), 0)

	var results []string
	for _, result := range response.Results {
		results = append(results, result.User+": "+codeName(result.ErrorCode))
	}
	checkEqual(t, "results", results, []string{
		": UNACCEPTABLE_CREDENTIAL", // no user name
		"ann: NONE",
		"bob: UNACCEPTABLE_CREDENTIAL", // too few iterations
		"cat: UNSUPPORTED_SASL_MECHANISM",
		"dan: DUPLICATE_RESOURCE",
		"eve: NONE",
		"fay: UNACCEPTABLE_CREDENTIAL", // too many iterations
	})

	annSHA256 := security.NewScramCredential(security.ScramSHA256, scramSalt, scramSaltedPassword, 4096)
	annSHA512 := security.NewScramCredential(security.ScramSHA512, scramSalt, scramSaltedPassword, 8192)
	checkEqual(t, "stored changes", store, scramStore{
		"ann": {security.ScramSHA256: annSHA256.Encode(), security.ScramSHA512: annSHA512.Encode()},
		"eve": {security.ScramSHA256: ""},
	})
}

func TestAlterUserScramCredentialsRequiresPermission(t *testing.T) {
	store := scramStore{}
	client := startServer(t, withScramStore(store), withACLs(t, "")).connect(t)

	response := roundTrip[*kmsg.AlterUserSCRAMCredentialsResponse](client, newAlterScramRequest(), 0)

	checkEqual(t, "number of users", len(response.Results), 7)
	for _, result := range response.Results {
		checkCode(t, "user "+result.User, result.ErrorCode, model.ErrClusterAuthorizationFailed)
	}
	checkEqual(t, "stored changes", store, scramStore{})
}
