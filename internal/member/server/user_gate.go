package server

// IsGated implements filter.Member.
func (s *Server) IsGated(string) bool { return false }
