package keystore

import (
	"bytes"
	"crypto"
	"crypto/cipher"
	"crypto/des"
	"crypto/md5"
	"crypto/sha1"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/binary"
	"fmt"
	"slices"
	"unicode/utf16"

	"github.com/youmark/pkcs8"
)

// These are the OIDs of the password-based encryption (PBE) schemes for PKCS 8 keys. The first is
// OpenSSL's default, and the pkcs8 library decrypts it. Kafka on Java 17 reads only the other two.
// No library supports those, so this file implements them.
const (
	pbes2       = "1.2.840.113549.1.5.13"
	pbeSHA13DES = "1.2.840.113549.1.12.1.3"
	pbeMD5DES   = "1.2.840.113549.1.5.3"
)

// maxIterations keeps a damaged key from taking minutes.
const maxIterations = 5_000_000

// decryptKey decrypts and parses an EncryptedPrivateKeyInfo. See RFC 5208, section 6.
func decryptKey(der []byte, password string) (crypto.PrivateKey, error) {
	var info struct {
		Scheme pkix.AlgorithmIdentifier
		Data   []byte
	}
	_, err := asn1.Unmarshal(der, &info)
	if err != nil || len(info.Data) == 0 || len(info.Data)%des.BlockSize != 0 {
		return nil, errKeyType
	}

	scheme := info.Scheme.Algorithm.String()
	switch scheme {
	case pbes2:
		key, _, err := pkcs8.ParsePrivateKey(der, []byte(password))
		if err != nil {
			return nil, ErrKeyPassword
		}
		return key, nil
	case pbeSHA13DES:
		return decryptCBC(info.Data, info.Scheme, password, newSHA13DES)
	case pbeMD5DES:
		return decryptCBC(info.Data, info.Scheme, password, newMD5DES)
	}
	return nil, fmt.Errorf("the key's encryption (%s) is not supported. Convert it: openssl pkcs8 -topk8 -in FILE -out NEW.pem", scheme)
}

// A cipherFunc derives a block cipher and its initialization vector from a password.
type cipherFunc func(password string, salt []byte, iterations int) (block cipher.Block, iv []byte, err error)

// decryptCBC decrypts and parses a key in one of the two DES schemes, which differ only in their
// cipherFunc. The ciphertext must consist of whole blocks.
func decryptCBC(
	ciphertext []byte, scheme pkix.AlgorithmIdentifier, password string, newCipher cipherFunc,
) (crypto.PrivateKey, error) {
	var params struct {
		Salt       []byte
		Iterations int
	}
	_, err := asn1.Unmarshal(scheme.Parameters.FullBytes, &params)
	if err != nil || params.Iterations < 1 || params.Iterations > maxIterations {
		return nil, errKeyType
	}

	block, iv, err := newCipher(password, params.Salt, params.Iterations)
	if err != nil {
		return nil, err
	}
	plaintext := make([]byte, len(ciphertext))
	cipher.NewCBCDecrypter(block, iv).CryptBlocks(plaintext, ciphertext)

	// The parser ignores the padding after the key, so there is no need to remove it.
	key, err := x509.ParsePKCS8PrivateKey(plaintext)
	if err != nil {
		return nil, ErrKeyPassword
	}
	return key, nil
}

// newMD5DES is the cipherFunc of PBES1 with MD5 and DES. See RFC 8018, section 6.1.
func newMD5DES(password string, salt []byte, iterations int) (cipher.Block, []byte, error) {
	sum := md5.Sum(slices.Concat([]byte(password), salt))
	for range iterations - 1 {
		sum = md5.Sum(sum[:])
	}

	key, iv := sum[:des.BlockSize], sum[des.BlockSize:]
	block, err := des.NewCipher(key)
	return block, iv, err
}

// newSHA13DES is the cipherFunc of PKCS 12's scheme with SHA-1 and triple DES.
func newSHA13DES(password string, salt []byte, iterations int) (cipher.Block, []byte, error) {
	const (
		purposeKey = 1 // the ID bytes of RFC 7292, appendix B.3
		purposeIV  = 2
		keySize    = 3 * des.BlockSize
	)

	// PKCS 12 hashes the password as big-endian UTF-16 with a terminating zero.
	var encoded []byte
	for _, unit := range utf16.Encode([]rune(password + "\x00")) {
		encoded = binary.BigEndian.AppendUint16(encoded, unit)
	}

	key := derivePKCS12(purposeKey, encoded, salt, iterations, keySize)
	iv := derivePKCS12(purposeIV, encoded, salt, iterations, des.BlockSize)
	block, err := des.NewTripleDESCipher(key)
	return block, iv, err
}

// derivePKCS12 derives size bytes from a password. Each round hashes the purpose, salt and password
// repeatedly, and outputs the hash. It then adds the hash to each block of the salt and password, so
// that the next round yields different bytes. See RFC 7292, appendix B.2.
func derivePKCS12(purpose byte, password, salt []byte, iterations, size int) []byte {
	purposeBlock := fillBlocks([]byte{purpose})
	input := slices.Concat(fillBlocks(salt), fillBlocks(password))

	var out []byte
	for len(out) < size {
		sum := sha1.Sum(slices.Concat(purposeBlock, input))
		for range iterations - 1 {
			sum = sha1.Sum(sum[:])
		}
		out = append(out, sum[:]...)

		addend := fillBlocks(sum[:])
		for block := range slices.Chunk(input, sha1.BlockSize) {
			addPlusOne(block, addend)
		}
	}
	return out[:size]
}

// fillBlocks repeats b until its length is rounded up to a whole number of SHA-1 blocks.
func fillBlocks(b []byte) []byte {
	blocks := (len(b) + sha1.BlockSize - 1) / sha1.BlockSize
	return bytes.Repeat(b, sha1.BlockSize)[:blocks*sha1.BlockSize]
}

// addPlusOne sets block to block + addend + 1, discarding any overflow. Both are big-endian numbers
// of the same length.
func addPlusOne(block, addend []byte) {
	carry := 1
	for i := len(block) - 1; i >= 0; i-- {
		sum := int(block[i]) + int(addend[i]) + carry
		block[i] = byte(sum)
		carry = sum >> 8
	}
}
