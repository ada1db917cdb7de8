use napi::bindgen_prelude::{AsyncTask, Env, Result, Task};
use napi_derive::napi;

/// Returns the free pages of `malloc` to the system, on one of libuv's threads. By itself, glibc returns only those at the end of its heap.
/// With another C library it does nothing.
#[napi(ts_return_type = "Promise<void>")]
pub fn trim_memory() -> AsyncTask<Trimming> {
    AsyncTask::new(Trimming)
}

pub struct Trimming;

#[cfg(all(target_os = "linux", target_env = "gnu"))]
unsafe extern "C" {
    /// It takes the locks that it needs, and touches no memory that is in use.
    safe fn malloc_trim(spare_bytes: usize) -> i32;
}

impl Task for Trimming {
    type Output = ();
    type JsValue = ();

    fn compute(&mut self) -> Result<()> {
        #[cfg(all(target_os = "linux", target_env = "gnu"))]
        malloc_trim(0);
        Ok(())
    }

    fn resolve(&mut self, _env: Env, _output: ()) -> Result<()> {
        Ok(())
    }
}
