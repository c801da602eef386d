package security

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/kafka/jaas"
)

func javaWithFile(t *testing.T, saved string) Java {
	t.Helper()
	path := filepath.Join(t.TempDir(), "jaas.conf")
	if err := os.WriteFile(path, []byte(saved), 0o600); err != nil {
		t.Fatal(err)
	}
	return NewJava(nil, path)
}

func TestJAASFileMayHaveOtherEncodingInUnusedText(t *testing.T) {
	java := javaWithFile(t, "// J\xfcrgen\n"+
		`Client { DigestLoginModule required username="ann" password="päss"; };`+
		"KafkaServer { PlainLoginModule required user_bob=\"p\xe4ss\"; };")

	login, err := java.ZooKeeperLogin()

	if digest, _ := login.(digestLogin); err != nil || digest.password != "päss" {
		t.Errorf("got the login %v and the error %v, want ann's", login, err)
	}
}

func TestUndecodedValuesAreRefused(t *testing.T) {
	zooKeeperError := func(entry string) error {
		_, err := javaWithFile(t, "Client { "+entry+" };").ZooKeeperLogin()
		return err
	}
	rulesError := func(text string) error {
		_, err := ReadRules([]byte(text))
		return err
	}

	errs := map[string]error{
		"password":    zooKeeperError("DigestLoginModule required username=ann password=\"p\xe4ss\";"),
		"principal":   zooKeeperError("Krb5LoginModule required useKeyTab=true principal=\"j\xfcrgen\";"),
		"indentation": zooKeeperError("DigestLoginModule required \xa0username=ann password=x;"),
		"user":        checkPlainUsers(jaas.Entry{Options: map[string]string{"user_j\ufffdrgen": "x"}}),
		"ACL":         rulesError("--deny-principal User:j\ufffdrgen --operation All --topic t"),
		"ACL in JSON": rulesError(
			"[{\"principal\":\"User:j\ufffdrgen\"," +
				`"operation":"All","permission":"DENY","resourceType":"Topic","name":"t"}]`),
	}
	for name, err := range errs {
		if err == nil || !strings.Contains(err.Error(), "another encoding") {
			t.Errorf("%s: got the error %v, want one about the encoding", name, err)
		}
	}
}
