package snapshot

import (
	"context"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/authpb"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/protobuf/proto"
)

const bucketAuth, bucketUsers, bucketRoles = "auth", "authUsers", "authRoles"

// AuthStatus implements pb.AuthServer.
func (s *service) AuthStatus(context.Context, *pb.AuthStatusRequest) (*pb.AuthStatusResponse, error) {
	resp := &pb.AuthStatusResponse{Header: s.newHeader()}
	return resp, s.viewBucket(bucketAuth, func(bucket *bolt.Bucket) error {
		resp.Enabled = string(bucket.Get([]byte("authEnabled"))) == "\x01"
		return nil
	})
}

// UserList implements pb.AuthServer.
func (s *service) UserList(context.Context, *pb.AuthUserListRequest) (*pb.AuthUserListResponse, error) {
	resp := &pb.AuthUserListResponse{Header: s.newHeader()}
	return resp, s.viewBucket(bucketUsers, func(bucket *bolt.Bucket) error {
		return bucket.ForEach(func(name, _ []byte) error {
			resp.Users = append(resp.Users, string(name))
			return nil
		})
	})
}

// UserGet implements pb.AuthServer.
func (s *service) UserGet(_ context.Context, req *pb.AuthUserGetRequest) (*pb.AuthUserGetResponse, error) {
	user := &authpb.User{}
	err := s.readMessage(bucketUsers, req.Name, user, rpctypes.ErrGRPCUserNotFound)
	return &pb.AuthUserGetResponse{Header: s.newHeader(), Roles: user.Roles}, err
}

// RoleGet implements pb.AuthServer.
func (s *service) RoleGet(_ context.Context, req *pb.AuthRoleGetRequest) (*pb.AuthRoleGetResponse, error) {
	role := &authpb.Role{}
	err := s.readMessage(bucketRoles, req.Role, role, rpctypes.ErrGRPCRoleNotFound)
	return &pb.AuthRoleGetResponse{Header: s.newHeader(), Perm: role.KeyPermission}, err
}

func (f *File) readMessage(bucketName, key string, message proto.Message, notFound error) error {
	return f.viewBucket(bucketName, func(bucket *bolt.Bucket) error {
		value := bucket.Get([]byte(key))
		if value == nil {
			return notFound
		}
		if proto.Unmarshal(value, message) != nil {
			return newDamageError("a record in " + bucketName + " is invalid")
		}
		return nil
	})
}

// viewBucket calls read if the bucket exists.
func (f *File) viewBucket(name string, read func(*bolt.Bucket) error) error {
	return f.view(func(tx *bolt.Tx) error {
		if bucket := tx.Bucket([]byte(name)); bucket != nil {
			return read(bucket)
		}
		return nil
	})
}
