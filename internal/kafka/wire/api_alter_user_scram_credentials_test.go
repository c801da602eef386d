package wire

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// Each user's changes are judged as a whole: one that is wrong stops all of that
// user's, and nobody else's.
func TestAlterUserScramCredentials(t *testing.T) {
	salted := make([]byte, 64)
	q := kmsg.NewPtrAlterUserSCRAMCredentialsRequest()
	for _, x := range []struct {
		user       string
		mechanism  int8
		iterations int32
	}{{"ann", 1, 4096}, {"ann", 2, 8192}, {"bob", 2, 100}, {"", 1, 4096}, {"cat", 3, 4096}, {"dan", 1, 4096}, {"dan", 1, 4096}, {"fay", 1, 16385}} {
		q.Upsertions = append(q.Upsertions, kmsg.AlterUserSCRAMCredentialsRequestUpsertion{Name: x.user, Mechanism: x.mechanism, Iterations: x.iterations, Salt: []byte("salt"), SaltedPassword: salted})
	}
	q.Deletions = []kmsg.AlterUserSCRAMCredentialsRequestDeletion{{Name: "eve", Mechanism: 1}}
	const unacceptable, duplicate, unsupported = 93, 92, 33
	for name, x := range map[string]struct {
		change  func(*ServerOptions)
		codes   []int16 // of "", ann, bob, cat, dan, eve, fay
		altered int
	}{
		"allowed": {nil, []int16{unacceptable, 0, unacceptable, unsupported, duplicate, 0, unacceptable}, 2},
		"denied": {func(o *ServerOptions) { o.Rules = func() *security.Rules { return security.NewRules(nil, nil, false) } },
			[]int16{denied, denied, denied, denied, denied, denied, denied}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			altered := map[string]map[security.Mechanism]string{}
			ts := newTestServer(t, func(o *ServerOptions) {
				o.AlterScram = func(user string, credentials map[security.Mechanism]string) (model.KafkaError, string) {
					altered[user] = credentials
					return model.ErrNone, ""
				}
				if x.change != nil {
					x.change(o)
				}
			})
			var codes []int16
			for _, r := range ask[*kmsg.AlterUserSCRAMCredentialsResponse](ts.connect(), q, 0).Results {
				codes = append(codes, r.ErrorCode)
			}
			if !slices.Equal(codes, x.codes) || len(altered) != x.altered {
				t.Errorf("errors %v, %d users are altered", codes, len(altered))
			}
			if x.altered == 0 {
				return
			}
			want := security.NewScramCredential(security.ScramSHA512, []byte("salt"), salted, 8192).Encode()
			if len(altered["ann"]) != 2 || altered["ann"][security.ScramSHA512] != want {
				t.Errorf("ann has %d credentials, or the wrong ones", len(altered["ann"]))
			}
			if credential, there := altered["eve"][security.ScramSHA256]; !there || credential != "" {
				t.Error("eve keeps hers")
			}
		})
	}
}
