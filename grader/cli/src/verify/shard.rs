//! Divides the exercises of a course among several jobs.

use std::str::FromStr;

/// One of `count` parts of a list, written `K/N`. `number` starts at 1.
#[derive(Debug, Clone, Copy)]
pub(super) struct Shard {
    number: usize,
    count: usize,
}

impl Shard {
    /// Returns whether the item at `index`, which starts at 0, belongs to this shard.
    pub(super) fn contains(self, index: usize) -> bool {
        index % self.count + 1 == self.number
    }
}

impl FromStr for Shard {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let (number, count) = text.split_once('/').unwrap_or_default();
        match (number.parse(), count.parse()) {
            (Ok(number), Ok(count)) if (1..=count).contains(&number) => Ok(Self { number, count }),
            _ => Err("give K/N with K from 1 to N, such as `1/6`"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_exercise_is_in_exactly_one_shard() {
        let shards = ["1/3", "2/3", "3/3"].map(|text| text.parse::<Shard>().unwrap());
        for index in 0..7 {
            let owners = shards.iter().filter(|shard| shard.contains(index));
            assert_eq!(owners.count(), 1, "{index}");
        }

        for text in ["0/3", "4/3", "1/0", "2", "/"] {
            assert!(text.parse::<Shard>().is_err(), "{text}");
        }
    }
}
