package env

import (
	"testing"

	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/kafka/security"
	"kstate/internal/kafka/wire"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

func TestAlterScramCredentials(t *testing.T) {
	const (
		user   = "ann lee" // must be escaped in znode paths
		sha256 = security.ScramSHA256
		sha512 = security.ScramSHA512
		remove = "" // in place of a credential
	)
	salt := []byte("salt")
	credential := security.NewScramCredential(sha512, salt, make([]byte, 64), security.MinScramIterations).Encode()

	store := server.NewStore(server.Options{FirstZxid: 1})
	for _, path := range []string{"/config", znode.ConfigUsersPath, znode.ConfigChangesPath} {
		store.Apply(0, server.Create(path, nil, 0))
	}
	zk := world.New(world.Options{Store: store})
	users := scramUsers{do: func(call *model.Call) model.Result { return zk.Perform(call) }}

	alter := func(changes map[security.Mechanism]string, want model.KafkaError) {
		t.Helper()
		if got, message := users.alter(user, changes); got != want {
			t.Errorf("alter: got %v (%s), want %v", got, message, want)
		}
	}
	hasCredential := func(mechanism security.Mechanism) bool {
		t.Helper()
		_, found, err := users.credential(user, mechanism)
		if err != nil {
			t.Errorf("reading the %v credential: %v", mechanism, err)
		}
		return found
	}

	// Removing a credential that doesn't exist fails the whole request.
	alter(map[security.Mechanism]string{sha256: remove, sha512: credential}, wire.ErrResourceNotFound)
	if hasCredential(sha512) {
		t.Error("the failed request stored its SHA-512 credential")
	}

	// Removing one credential keeps the other.
	alter(map[security.Mechanism]string{sha256: credential, sha512: credential}, model.ErrNone)
	alter(map[security.Mechanism]string{sha256: remove}, model.ErrNone)
	if hasCredential(sha256) {
		t.Error("the SHA-256 credential exists, want it removed")
	}
	if !hasCredential(sha512) {
		t.Error("the SHA-512 credential is gone, want it kept")
	}

	// The brokers are notified of the two successful requests.
	notifications, _, _ := store.Children(znode.ConfigChangesPath)
	if len(notifications) != 2 {
		t.Fatalf("got notifications %v, want two", notifications)
	}
	for _, name := range notifications {
		data, _, _ := store.Get(znode.ConfigChangesPath + "/" + name)
		change, _, err := znode.DecodeConfigChange(name, data)
		if err != nil {
			t.Fatalf("decoding %s: %v", name, err)
		}
		if want := "users/ann%20lee"; change.EntityPath != want {
			t.Errorf("%s is for the entity %q, want %q", name, change.EntityPath, want)
		}
	}
}
