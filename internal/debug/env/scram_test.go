package env

import (
	"testing"

	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/kafka/security"
	"kstate/internal/kafka/wire"
	"kstate/internal/zk/server"
	"kstate/model"
)

func TestScramUsers(t *testing.T) {
	store := server.NewStore(server.Options{FirstZxid: 1})
	for _, path := range []string{"/config", model.ConfigUsersPath, model.ConfigChangesPath} {
		store.Apply(0, server.Create(path, nil, 0))
	}
	world := world.New(world.Options{Store: store})
	users := scramUsers{func(c *model.Call) model.Result { return world.Perform(c) }}
	alter := func(want model.KafkaError, credentials map[security.Mechanism]string) {
		t.Helper()
		if code, text := users.alter("ann lee", credentials); code != want {
			t.Errorf("error %v (%s), want %v", code, text, want)
		}
	}
	has := func(m security.Mechanism) bool {
		t.Helper()
		_, ok, err := users.credential("ann lee", m)
		if err != nil {
			t.Error(err)
		}
		return ok
	}
	credential := security.NewScramCredential(security.ScramSHA512, []byte("salt"), make([]byte, 64), security.MinScramIterations).Encode()
	alter(wire.ErrResourceNotFound, map[security.Mechanism]string{security.ScramSHA256: "", security.ScramSHA512: credential})
	if has(security.ScramSHA512) {
		t.Error("a credential is there after a refusal")
	}
	alter(model.ErrNone, map[security.Mechanism]string{security.ScramSHA256: credential, security.ScramSHA512: credential})
	alter(model.ErrNone, map[security.Mechanism]string{security.ScramSHA256: ""})
	if !has(security.ScramSHA512) || has(security.ScramSHA256) {
		t.Error("the wrong credential was removed")
	}
	names, _, _ := store.Children(model.ConfigChangesPath)
	if len(names) != 2 {
		t.Fatalf("announced %v", names)
	}
	for _, name := range names {
		data, _, _ := store.Get(model.ConfigChangesPath + "/" + name)
		if change, _, err := model.DecodeConfigChange(name, data); err != nil || change.EntityPath != "users/ann%20lee" {
			t.Errorf("%s announces %+v, %v", name, change, err)
		}
	}
}
