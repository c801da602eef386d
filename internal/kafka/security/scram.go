package security

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/subtle"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// A scramExchange is the server side of a single SCRAM authentication (RFC 5802). It has two round
// trips, in which each side proves that it has a key derived from the password:
//
//	client-first  n,,n=USER,r=CLIENT_NONCE
//	server-first  r=NONCE,s=SALT,i=ITERATIONS
//	client-final  c=GS2_HEADER,r=NONCE,p=PROOF
//	server-final  v=SIGNATURE
//
// Kafka: ScramSaslServer.
type scramExchange struct {
	mechanism   Mechanism
	lookup      func(user string) (ScramCredential, bool, error)
	serverNonce func() string // generates the server's part of the nonce
	step        int           // the number of client messages so far

	// The first round trip sets these for the second.
	user            string
	credential      ScramCredential
	gs2Header       string // the start of client-first, such as "n,,"
	clientFirstBare string // the rest of client-first
	serverFirst     string
	nonce           string // the client's part, followed by the server's
}

// These are the values of scramExchange.step.
const (
	scramClientFirst = 1
	scramClientFinal = 2
)

// These are Kafka's messages to a client that fails to authenticate.
const (
	invalidCredentialsText = "Authentication failed during authentication due to invalid credentials with SASL mechanism "
	authzIDMismatchText    = "Authentication failed: Client requested an authorization id that is different from username"
)

func newScram(mechanism Mechanism, lookup func(user string) (ScramCredential, bool, error)) *scramExchange {
	return &scramExchange{mechanism: mechanism, lookup: lookup, serverNonce: randomNonce}
}

func randomNonce() string {
	var b [24]byte
	_, _ = rand.Read(b[:]) // cannot fail: crypto/rand would end the process
	return base64.RawStdEncoding.EncodeToString(b[:])
}

func (x *scramExchange) Next(message []byte) (answer []byte, done bool, err error) {
	x.step++
	switch x.step {
	case scramClientFirst:
		answer, err = x.handleClientFirst(string(message))
		return answer, false, err
	case scramClientFinal:
		answer, err = x.handleClientFinal(string(message))
		return answer, err == nil, err
	}
	return nil, false, errors.New("the exchange is over")
}

func (x *scramExchange) User() string { return x.user }

// invalidCredentialsError returns the error for a wrong user or password. It doesn't say which was
// wrong.
func (x *scramExchange) invalidCredentialsError() error {
	return &Refusal{invalidCredentialsText + string(x.mechanism)}
}

// handleClientFirst looks up the user's credential and returns server-first. The message has the
// form n,[a=AUTHZID],n=USER,r=NONCE[,EXTENSIONS].
func (x *scramExchange) handleClientFirst(message string) ([]byte, error) {
	// The first two fields are the GS2 header. The flags n and y both mean no channel binding.
	parts := strings.SplitN(message, ",", 3)
	if len(parts) < 3 ||
		(parts[0] != "n" && parts[0] != "y") ||
		(parts[1] != "" && !strings.HasPrefix(parts[1], "a=")) {
		return nil, errors.New("the first message of SCRAM is malformed")
	}
	bindingFlag, authzField := parts[0], parts[1]
	x.gs2Header = bindingFlag + "," + authzField + ","
	x.clientFirstBare = parts[2]

	fields := strings.Split(x.clientFirstBare, ",")
	if len(fields) < 2 || !strings.HasPrefix(fields[0], "n=") || !strings.HasPrefix(fields[1], "r=") || fields[1] == "r=" {
		return nil, errors.New("the first message of SCRAM is malformed")
	}
	escapedUser := strings.TrimPrefix(fields[0], "n=")
	clientNonce := strings.TrimPrefix(fields[1], "r=")
	extensions := fields[2:]

	user, err := unescapeUser(escapedUser)
	if err != nil {
		return nil, err
	}
	if slices.Contains(extensions, "tokenauth=true") {
		return nil, &Refusal{"delegation tokens are not supported here"}
	}
	if authzID := strings.TrimPrefix(authzField, "a="); authzID != "" && authzID != escapedUser {
		return nil, &Refusal{authzIDMismatchText}
	}

	credential, found, err := x.lookup(user)
	switch {
	case err != nil:
		return nil, err
	case !found, credential.Iterations < MinScramIterations:
		return nil, x.invalidCredentialsError()
	}

	x.user = user
	x.credential = credential
	x.nonce = clientNonce + x.serverNonce()
	salt := base64.StdEncoding.EncodeToString(credential.Salt)
	x.serverFirst = fmt.Sprintf("r=%s,s=%s,i=%d", x.nonce, salt, credential.Iterations)
	return []byte(x.serverFirst), nil
}

// handleClientFinal verifies the client's proof and returns server-final. The message has the form
// c=GS2_HEADER,r=NONCE,p=PROOF, with the header and the proof in base64.
func (x *scramExchange) handleClientFinal(message string) ([]byte, error) {
	const proofPrefix = ",p="
	proofStart := strings.LastIndex(message, proofPrefix)
	if proofStart < 0 {
		return nil, errors.New("the last message of SCRAM is malformed")
	}
	withoutProof := message[:proofStart]
	proof, err := base64.StdEncoding.DecodeString(message[proofStart+len(proofPrefix):])

	fields := strings.Split(withoutProof, ",")
	headerField := "c=" + base64.StdEncoding.EncodeToString([]byte(x.gs2Header))
	if err != nil || len(fields) < 2 || fields[0] != headerField {
		return nil, errors.New("the last message of SCRAM is malformed")
	}
	if fields[1] != "r="+x.nonce {
		return nil, x.invalidCredentialsError()
	}

	// The proof is the client's key XOR a signature of the messages so far. Recover the key, and
	// check that its hash is the stored key.
	newHash := scramHashes[x.mechanism]
	authMessage := x.clientFirstBare + "," + x.serverFirst + "," + withoutProof
	clientSignature := hmacOf(newHash, x.credential.StoredKey, authMessage)
	if len(proof) != len(clientSignature) {
		return nil, x.invalidCredentialsError()
	}
	clientKey := make([]byte, len(proof))
	subtle.XORBytes(clientKey, proof, clientSignature)
	keyHash := newHash()
	keyHash.Write(clientKey)
	if !hmac.Equal(keyHash.Sum(nil), x.credential.StoredKey) {
		return nil, x.invalidCredentialsError()
	}

	serverSignature := hmacOf(newHash, x.credential.ServerKey, authMessage)
	return []byte("v=" + base64.StdEncoding.EncodeToString(serverSignature)), nil
}

// unescapeUser decodes a SCRAM user name, in which =2C stands for a comma and =3D for an equals sign.
func unescapeUser(s string) (string, error) {
	var b strings.Builder
	for s != "" {
		before, after, found := strings.Cut(s, "=")
		b.WriteString(before)
		switch {
		case !found:
			return b.String(), nil
		case strings.HasPrefix(after, "2C"):
			b.WriteByte(',')
		case strings.HasPrefix(after, "3D"):
			b.WriteByte('=')
		default:
			return "", errors.New("the user name of SCRAM is malformed")
		}
		s = after[2:]
	}
	return b.String(), nil
}
