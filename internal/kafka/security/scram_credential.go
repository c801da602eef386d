package security

import (
	"crypto/hmac"
	"crypto/pbkdf2"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"errors"
	"fmt"
	"hash"
	"strconv"
	"strings"
)

// A ScramCredential holds the salt and derived keys that a server stores in place of a SCRAM user's
// password. It must be kept secret.
type ScramCredential struct {
	Salt, StoredKey, ServerKey []byte
	Iterations                 int32
}

// These are the limits for a credential's iteration count. Kafka: ScramMechanism, ScramCredentialUtils.
const (
	MinScramIterations = 4096
	MaxScramIterations = 16384
)

var scramHashes = map[Mechanism]func() hash.Hash{ScramSHA256: sha256.New, ScramSHA512: sha512.New}

// NewScramCredential derives a credential from a password that is already salted and hashed. See
// RFC 5802, section 3.
func NewScramCredential(mechanism Mechanism, salt, saltedPassword []byte, iterations int32) ScramCredential {
	newHash := scramHashes[mechanism]
	clientKey := hmacOf(newHash, saltedPassword, "Client Key")
	keyHash := newHash()
	keyHash.Write(clientKey)

	return ScramCredential{
		Salt:       salt,
		StoredKey:  keyHash.Sum(nil),
		ServerKey:  hmacOf(newHash, saltedPassword, "Server Key"),
		Iterations: iterations,
	}
}

// DeriveScram derives a SCRAM credential from a plaintext password.
func DeriveScram(mechanism Mechanism, password string, salt []byte, iterations int32) (ScramCredential, error) {
	newHash := scramHashes[mechanism]
	if newHash == nil {
		return ScramCredential{}, fmt.Errorf("%s is not a SCRAM mechanism", mechanism)
	}

	salted, err := pbkdf2.Key(newHash, password, salt, int(iterations), newHash().Size())
	if err != nil {
		return ScramCredential{}, err
	}
	return NewScramCredential(mechanism, salt, salted, iterations), nil
}

// Encode returns the credential in the format that Kafka stores in ZooKeeper.
// Kafka: ScramCredentialUtils.credentialToString.
func (c ScramCredential) Encode() string {
	b64 := base64.StdEncoding.EncodeToString
	return fmt.Sprintf("salt=%s,stored_key=%s,server_key=%s,iterations=%d",
		b64(c.Salt), b64(c.StoredKey), b64(c.ServerKey), c.Iterations)
}

// DecodeScramCredential parses the format produced by ScramCredential.Encode.
// Kafka: ScramCredentialUtils.credentialFromString.
func DecodeScramCredential(text string) (ScramCredential, error) {
	const fieldCount = 4
	errMalformed := errors.New("not a SCRAM credential: want salt=,stored_key=,server_key=,iterations=")

	fields := map[string]string{}
	for part := range strings.SplitSeq(text, ",") {
		name, value, ok := strings.Cut(part, "=")
		if !ok {
			return ScramCredential{}, errMalformed
		}
		fields[name] = value
	}
	if len(fields) != fieldCount {
		return ScramCredential{}, errMalformed
	}

	var c ScramCredential
	base64Fields := map[string]*[]byte{"salt": &c.Salt, "stored_key": &c.StoredKey, "server_key": &c.ServerKey}
	for name, target := range base64Fields {
		decoded, err := base64.StdEncoding.DecodeString(fields[name])
		if err != nil || len(decoded) == 0 {
			return ScramCredential{}, errMalformed
		}
		*target = decoded
	}

	iterations, err := strconv.ParseInt(fields["iterations"], 10, 32)
	if err != nil || iterations < 1 {
		return ScramCredential{}, errMalformed
	}
	c.Iterations = int32(iterations)
	return c, nil
}

// String returns a placeholder, so that the credential is never printed.
func (ScramCredential) String() string { return "[hidden]" }

func hmacOf(newHash func() hash.Hash, key []byte, text string) []byte {
	m := hmac.New(newHash, key)
	m.Write([]byte(text))
	return m.Sum(nil)
}
